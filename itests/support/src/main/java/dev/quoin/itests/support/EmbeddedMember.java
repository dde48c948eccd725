package dev.quoin.itests.support;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The launcher's {@code InProcessMember} in the test's JVM, as a {@link Process}: destroying it stops its framework in order. Its
 * exit status is 0, or 1 if it failed to start or to stop.
 *
 * <p>The bundles are on the launcher's class path, as they are in {@code bin/etcd} with a class cache. A class loader has one
 * member at a time and is reused for the next, whose classes are then loaded and compiled already.
 */
final class EmbeddedMember extends Process {
    private static final String LAUNCHER = "dev.quoin.launcher.InProcessMember";

    /** The most recently used first. */
    private static final Deque<Slot> IDLE = new ArrayDeque<>();

    /** The bundle {@code lib.log} keeps the path of its first log, so {@code logLink} is a link to the current member's. */
    private record Slot(ClassLoader loader, Path logLink) {}

    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile int status = 1;
    private volatile long thresholdSeed;

    private EmbeddedMember() {}

    /** Starts a member on a thread of its own. Without {@code features} it has those of the distribution. */
    static EmbeddedMember start(List<String> flags, List<String> features, Path log, long thresholdSeed)
            throws IOException {
        Slot slot = acquire();
        EmbeddedMember member = new EmbeddedMember();
        if (thresholdSeed != 0) {
            member.thresholdSeed = thresholdSeed;
            TinyThresholds.drawFrom(slot.loader(), () -> member.thresholdSeed);
        }
        Files.deleteIfExists(slot.logLink());
        Files.createSymbolicLink(slot.logLink(), log.toAbsolutePath());
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of("--logger=zap", "--log-outputs=" + slot.logLink()));
        Thread thread = new Thread(() -> member.run(slot, all, features, log), "embedded-member");
        thread.setContextClassLoader(slot.loader());
        thread.setDaemon(true);
        thread.start();
        return member;
    }

    private static synchronized Slot acquire() throws IOException {
        if (!IDLE.isEmpty()) {
            return IDLE.pop();
        }
        List<Path> bundles = DistributionLoader.bundles().stream()
                .filter(jar -> !jar.toString().contains("org.apache.felix.scr-"))
                .toList();
        // The launcher's ClassPathBundles reads this property to find the bundles that its class loader has.
        String path = System.getProperty("java.class.path");
        for (Path jar : bundles) {
            path += path.contains(jar.toString()) ? "" : File.pathSeparator + jar;
        }
        System.setProperty("java.class.path", path);
        List<Path> jars = new ArrayList<>(
                DistributionLoader.libraries("launcher", "org.apache.felix.framework", "snakeyaml", "jna"));
        jars.addAll(bundles);
        jars.addAll(DistributionLoader.libraries("lib.log", "settings"));
        Path directory = Files.createTempDirectory("embedded-member-");
        Path link = directory.resolve("log");
        directory.toFile().deleteOnExit();
        link.toFile().deleteOnExit();
        return new Slot(new DistributionLoader(jars), link);
    }

    private static synchronized void release(Slot slot) {
        IDLE.push(slot);
    }

    private void run(Slot slot, List<String> flags, List<String> features, Path log) {
        try {
            Class<?> type = slot.loader().loadClass(LAUNCHER);
            Object prepared = type.getMethod(
                            "prepare", Path.class, Path.class, List.class, List.class, Collection.class)
                    .invoke(null, Distribution.HOME, slot.logLink().getParent(), flags, features, List.of());
            CompletableFuture<?> serving =
                    (CompletableFuture<?>) type.getMethod("serving").invoke(prepared);
            Throwable failure;
            try (AutoCloseable member = (AutoCloseable) prepared) {
                type.getMethod("start").invoke(member);
                failure = CompletableFuture.anyOf(stopRequested, serving.thenCompose(unused -> stopRequested))
                        .handle((unused, thrown) -> thrown)
                        .join();
            }
            // The next member of this class loader gets the real thresholds.
            thresholdSeed = 0;
            release(slot);
            if (failure == null) {
                status = 0;
            } else {
                append(log, failure);
            }
        } catch (Exception e) {
            // The slot is not reused: bundles may still run in it.
            append(log, e);
        } finally {
            ended.countDown();
        }
    }

    private static void append(Path log, Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        try {
            Files.writeString(log, trace.toString(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void destroy() {
        stopRequested.complete(null);
    }

    @Override
    public boolean isAlive() {
        return ended.getCount() > 0;
    }

    @Override
    public int waitFor() throws InterruptedException {
        ended.await();
        return status;
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("the member has not ended");
        }
        return status;
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
