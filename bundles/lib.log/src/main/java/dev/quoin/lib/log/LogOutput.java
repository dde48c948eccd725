package dev.quoin.lib.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The places that lines go to. A line is handed to the operating system before {@link #write} returns, in one write call,
 * so that lines of two processes on one file do not mix and none is lost at exit.
 */
final class LogOutput implements AutoCloseable {
    private static final String DISCARD = "/dev/null";

    /**
     * One output.
     *
     * @param owned false for the standard streams, which are never closed
     * @param journal whether each line starts with its syslog priority, which journald reads and removes
     */
    private record Sink(OutputStream stream, boolean owned, boolean journal) {}

    private final Set<String> names;
    private final @Nullable LogRotation rotation;
    private volatile List<Sink> sinks;

    private LogOutput(Set<String> names, @Nullable LogRotation rotation) throws IOException {
        this.names = names;
        this.rotation = rotation;
        this.sinks = openAll(names, rotation);
    }

    /**
     * Opens the outputs, each once.
     *
     * @throws IOException if a file cannot be opened for appending
     */
    static LogOutput open(List<String> outputs, @Nullable LogRotation rotation) throws IOException {
        LinkedHashSet<String> names = new LinkedHashSet<>();
        for (String output : outputs) {
            names.add(output.equals("default") ? "stderr" : output);
        }
        return new LogOutput(names, rotation);
    }

    static LogOutput standardError() {
        try {
            return new LogOutput(Set.of("stderr"), null);
        } catch (IOException e) {
            throw new IllegalStateException("standard error needs no opening", e);
        }
    }

    private static List<Sink> openAll(Set<String> names, @Nullable LogRotation rotation) throws IOException {
        List<Sink> opened = new ArrayList<>();
        if (!names.contains(DISCARD)) {
            for (String name : names) {
                opened.add(sink(name, rotation));
            }
        }
        return opened;
    }

    /** Opens again what {@link #close} closed. */
    void reopen() throws IOException {
        sinks = openAll(names, rotation);
    }

    private static Sink sink(String name, @Nullable LogRotation rotation) throws IOException {
        return switch (name) {
            case "stderr" -> new Sink(new FileOutputStream(FileDescriptor.err), false, false);
            case "stdout" -> new Sink(new FileOutputStream(FileDescriptor.out), false, false);
            // systemd sets the variable for a service whose output it has connected to the journal.
            case LogSettings.JOURNAL ->
                new Sink(new FileOutputStream(FileDescriptor.err), false, System.getenv("JOURNAL_STREAM") != null);
            default ->
                new Sink(
                        rotation == null
                                ? new FileOutputStream(name, true)
                                : new RotatingFile(Path.of(name), rotation, Clock.system(ZoneId.systemDefault())),
                        true,
                        false);
        };
    }

    void write(LogLevel level, CharSequence line) {
        for (Sink sink : sinks) {
            String text = sink.journal() ? "<" + priority(level) + ">" + line : line.toString();
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            synchronized (sink) {
                try {
                    sink.stream().write(bytes);
                } catch (IOException e) {
                    // A log that cannot be written is no reason to stop a member, and there is nowhere to say so.
                }
            }
        }
    }

    private static int priority(LogLevel level) {
        return switch (level) {
            case DEBUG -> 7;
            case INFO -> 6;
            case WARN -> 4;
            case ERROR -> 3;
            default -> 2;
        };
    }

    /** Closes the files. Lines that are written to them later are lost. */
    @Override
    public void close() {
        for (Sink sink : sinks) {
            synchronized (sink) {
                try {
                    if (sink.owned()) {
                        sink.stream().close();
                    }
                } catch (IOException e) {
                    // Each line was handed over when it was written: there is nothing left to lose.
                }
            }
        }
    }
}
