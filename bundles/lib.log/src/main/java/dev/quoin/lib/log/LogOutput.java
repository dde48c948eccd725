package dev.quoin.lib.log;

import dev.quoin.os.BlockingOutput;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The places that lines go to. A regular file gets each line in one write call, so that lines of two processes do not mix, and
 * has the line when {@link #write} returns. Any other output has a reader that can stop, and so gets its lines through a {@link LineQueue}.
 *
 * <p>The output {@code systemd/journal} writes to standard error, and adds priorities only in a systemd service.
 */
final class LogOutput implements AutoCloseable {
    private static final String DISCARD = "/dev/null";
    private static final String DROPPED = "dropped log lines because the log was not read in time";
    private static final String FAILED = "dropped log lines because the log file could not be written";

    /**
     * One output.
     *
     * @param owned false for the standard streams, which are never closed
     * @param journal whether each line starts with its syslog priority, which journald reads and removes
     * @param queue null for a regular file
     */
    private record Sink(
            OutputStream stream,
            boolean owned,
            boolean journal,
            LineWriter writer,
            @Nullable LineQueue queue) {}

    private final Set<String> names;
    private final @Nullable LogRotation rotation;
    private final LineFormat format;
    private volatile List<Sink> sinks;
    private volatile boolean waits = true;

    private LogOutput(Set<String> names, @Nullable LogRotation rotation, LineForm form) throws IOException {
        this.names = names;
        this.rotation = rotation;
        this.format = LineFormat.of(form);
        this.sinks = openAll();
    }

    /**
     * Opens the outputs, each once.
     *
     * @throws IOException if a file cannot be opened for appending
     */
    static LogOutput open(LogSettings settings) throws IOException {
        LinkedHashSet<String> names = new LinkedHashSet<>();
        for (String output : settings.outputs()) {
            names.add(output.equals("default") ? "stderr" : output);
        }
        return new LogOutput(names, settings.rotation(), settings.form());
    }

    static LogOutput standardError(LineForm form) {
        try {
            return new LogOutput(Set.of("stderr"), null, form);
        } catch (IOException e) {
            throw new IllegalStateException("standard error needs no opening", e);
        }
    }

    private List<Sink> openAll() throws IOException {
        List<Sink> opened = new ArrayList<>();
        if (!names.contains(DISCARD)) {
            for (String name : names) {
                opened.add(sink(name));
            }
        }
        return opened;
    }

    /** Opens again what {@link #close} closed. */
    void reopen() throws IOException {
        sinks = openAll();
    }

    private Sink sink(String name) throws IOException {
        return switch (name) {
            case "stderr" -> sink(new FileOutputStream(FileDescriptor.err), "/dev/stderr", false, false);
            case "stdout" -> sink(new FileOutputStream(FileDescriptor.out), "/dev/stdout", false, false);
            // systemd sets the variable for a service whose output it has connected to the journal.
            case LogSettings.JOURNAL ->
                sink(
                        new FileOutputStream(FileDescriptor.err),
                        "/dev/stderr",
                        false,
                        System.getenv("JOURNAL_STREAM") != null);
            default ->
                sink(
                        rotation == null
                                ? new FileOutputStream(name, true)
                                : new RotatingFile(Path.of(name), rotation, Clock.system(ZoneId.systemDefault())),
                        name,
                        true,
                        false);
        };
    }

    private Sink sink(OutputStream stream, String path, boolean owned, boolean journal) {
        boolean regular = Files.isRegularFile(Path.of(path));
        LongFunction<byte[]> gap = lost -> encode(LogLevel.WARN, gapLine(regular ? FAILED : DROPPED, lost), journal);
        if (regular) {
            return new Sink(stream, owned, journal, new LineWriter(stream::write, gap), null);
        }
        WritableByteChannel channel =
                stream instanceof FileOutputStream file ? file.getChannel() : Channels.newChannel(stream);
        LineWriter writer = new LineWriter(new BlockingOutput(channel)::write, gap);
        return new Sink(stream, owned, journal, writer, new LineQueue(writer));
    }

    private CharSequence gapLine(String message, long dropped) {
        Instant now = Instant.now();
        StringBuilder line = new StringBuilder();
        List<LogLine.Field> fields = List.of(new LogLine.Field("lines", dropped));
        format.append(
                line,
                new LogLine(
                        LogLevel.WARN, now.getEpochSecond(), now.getNano(), "log/LogOutput", message, fields, null));
        return line;
    }

    /** See {@link EtcdLog#stopWaiting}. */
    void stopWaiting() {
        waits = false;
    }

    void write(LogLevel level, CharSequence line) {
        for (Sink sink : sinks) {
            byte[] bytes = encode(level, line, sink.journal());
            LineQueue queue = sink.queue();
            if (queue != null) {
                queue.add(bytes);
                if (waits) {
                    queue.drain();
                }
                continue;
            }
            synchronized (sink) {
                sink.writer().write(bytes);
            }
        }
    }

    private static byte[] encode(LogLevel level, CharSequence line, boolean journal) {
        return (journal ? "<" + priority(level) + ">" + line : line.toString()).getBytes(StandardCharsets.UTF_8);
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

    /** Writes the queued lines while they are read, and closes the files. Lines that are written to those later are lost. */
    @Override
    public void close() {
        waits = true;
        for (Sink sink : sinks) {
            LineQueue queue = sink.queue();
            if (queue != null && !queue.drain()) {
                // Closing could wait for the write that hangs.
                continue;
            }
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
