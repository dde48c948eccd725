package dev.quoin.operator.storage;

import dev.quoin.os.FailureText;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;

/** The time limit, size limit and progress reports of one backup or download. */
public final class Transfer {
    /** The largest snapshot; S3 takes 10,000 parts. */
    public static final long BYTES_MAX = 64L << 30;

    private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MESSAGE_CHARS_MAX = 1024;

    private final Duration timeout;
    private final Consumer<String> progress;
    private final long started = System.nanoTime();
    private long reported = started;
    private String step = "";
    private long bytes;

    public Transfer(Duration timeout, Consumer<String> progress) {
        this.timeout = timeout;
        this.progress = progress;
    }

    /** Begins a step, named in the form "uploading the snapshot". */
    public void begin(String name) throws IOException {
        step = name;
        bytes = 0;
        advance(0);
    }

    public Duration remaining() {
        return timeout.minusNanos(System.nanoTime() - started);
    }

    /** Counts bytes of the current step, and fails past a limit. */
    public void advance(long count) throws IOException {
        bytes += count;
        if (bytes > BYTES_MAX) {
            throw new IOException("the snapshot is larger than " + (BYTES_MAX >> 30) + " GiB");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the operator is stopping");
        }
        if (remaining().isNegative()) {
            throw new IOException("timed out after " + timeout.toSeconds() + " s while " + step);
        }
        if (System.nanoTime() - reported >= REPORT_NANOS) {
            reported = System.nanoTime();
            progress.accept(bytes == 0 ? step : step + ": " + (bytes >> 20) + " MiB");
        }
    }

    /** The same bytes, counted as they are read. */
    public InputStream counted(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                advance(1);
                return in.read();
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = in.read(target, offset, length);
                advance(Math.max(0, count));
                return count;
            }
        };
    }

    /** A failure as one line for a status. */
    public static String describe(Exception failure) {
        String text = FailureText.of(failure).replaceAll("\\s+", " ");
        return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
    }
}
