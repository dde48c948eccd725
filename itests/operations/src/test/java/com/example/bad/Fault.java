package com.example.bad;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Misbehaves as the text {@code KIND MOMENT FAULT} says, which is in the jar, or in a file that counts once. */
public final class Fault implements BundleActivator {
    private static final String PLANNED = resource("/fault");
    private static final Path ARMED = Path.of(resource("/armed"));
    private static volatile Object kept;

    private static String resource(String name) {
        try (InputStream in = Fault.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isPlanned(String text) {
        return PLANNED.equals(text);
    }

    /** Returns which of the {@link WrongAnswers} is due: from the examination on, from the copy on, or in the trial's writes. */
    static String wrongAnswer(Path store) {
        boolean due = PLANNED.startsWith("engine examination")
                || (PLANNED.startsWith("engine copy")
                        && store.getFileName().toString().startsWith("bad-"))
                || (PLANNED.startsWith("engine trial") && isWriteOfClients());
        return due ? PLANNED.substring(PLANNED.lastIndexOf(' ') + 1) : "";
    }

    /** Returns whether the engine is taking the clients' writes: in a switch after the copy, or with the store. */
    static boolean isWriteOfClients() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().matches(".*[.](CatchUp|EngineWriter)")));
    }

    /** Returns which of the stored records this version misses: all, some, newest or users; or the empty string. */
    static String missed(Path store) {
        boolean due = PLANNED.startsWith("engine update")
                && store.getFileName().toString().startsWith("bad-");
        return due ? PLANNED.substring(PLANNED.lastIndexOf(' ') + 1) : "";
    }

    /** Throws for as long as a file of this name is beside the armed one. */
    static void whileArmed(String name) {
        if (Files.exists(ARMED.resolveSibling(name))) {
            strike("throws");
        }
    }

    static void at(String place) {
        if (PLANNED.startsWith(place)) {
            strike(PLANNED);
        }
    }

    /** SCR only logs what a component throws at its stop, so exceptions are left to the activator. */
    static void atStop(String kind) {
        at(kind + " stop");
        strikeIfArmed(kind + " stop (hangs|blocks|exits|exhausts)");
    }

    private static void strikeIfArmed(String pattern) {
        try {
            String armed = Files.exists(ARMED) ? Files.readString(ARMED) : "";
            if (armed.matches(pattern) && Files.deleteIfExists(ARMED)) {
                strike(armed);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void strike(String text) {
        switch (text.substring(text.lastIndexOf(' ') + 1)) {
            case "throws" -> throw new IllegalStateException("out of order");
            case "hangs" -> {
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
            }
            case "blocks" -> new Semaphore(0).acquireUninterruptibly();
            case "exits" -> System.exit(0);
            case "exhausts" -> {
                while (true) {
                    kept = new Object[] {kept, new byte[64 << 20]};
                }
            }
            case "lacks" -> kept = com.example.codec.Hex.text(new byte[1]);
            default -> throw new AssertionError(text);
        }
    }

    @Override
    public void start(BundleContext context) {}

    @Override
    public void stop(BundleContext context) {
        strikeIfArmed(".* stop (throws|lacks)");
    }
}
