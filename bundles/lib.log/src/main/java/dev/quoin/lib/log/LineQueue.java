package dev.quoin.lib.log;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The lines on their way to a pipe, a socket or a terminal, whose reader can stop. A thread writes them, and ends when there is
 * nothing to do. Lines that do not fit are dropped, and a line in their place gives their number. Thread-safe.
 */
final class LineQueue {
    /** A line is accepted while fewer bytes than this are waiting. */
    static final int BYTES_MAX = 2 << 20;

    /** A write that takes longer than this shows that nobody reads. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long DRAIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long DRAIN_CHECK_MILLIS = 100;
    private static final long IDLE_MILLIS = 1_000;

    private final OutputStream out;
    private final LongFunction<byte[]> gapLine;
    private final Queue<byte[]> lines = new ArrayDeque<>();
    private long bytes;
    private long dropped;
    private boolean running;
    private boolean writing;
    private long writingSinceNanos;

    /** Creates an empty queue. {@code gapLine} formats the line that reports a number of dropped lines. */
    LineQueue(OutputStream out, LongFunction<byte[]> gapLine) {
        this.out = out;
        this.gapLine = gapLine;
    }

    /** Never waits for the reader. */
    synchronized void add(byte[] line) {
        if (bytes >= BYTES_MAX) {
            dropped++;
        } else {
            reportGap();
            append(line);
        }
        if (!running) {
            Thread writer = new Thread(null, this::run, "quoin-log", 0, false);
            writer.setDaemon(true);
            writer.setContextClassLoader(null);
            writer.start();
            running = true;
        }
        notifyAll();
    }

    private void reportGap() {
        if (dropped > 0) {
            append(gapLine.apply(dropped));
            dropped = 0;
        }
    }

    private void append(byte[] line) {
        lines.add(line);
        bytes += line.length;
    }

    /** Waits until all lines are written, and returns false if the reader has stopped or is too slow. */
    synchronized boolean drain() {
        long start = System.nanoTime();
        boolean interrupted = false;
        // An idle writer ends now.
        notifyAll();
        while (isBusy()) {
            long now = System.nanoTime();
            if ((writing && now - writingSinceNanos > STALL_NANOS) || now - start > DRAIN_NANOS_MAX) {
                break;
            }
            try {
                wait(DRAIN_CHECK_MILLIS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !isBusy();
    }

    private boolean isBusy() {
        return writing || !lines.isEmpty();
    }

    private void run() {
        for (byte[] line = next(); line != null; line = next()) {
            try {
                out.write(line);
            } catch (IOException e) {
                // A log that cannot be written is no reason to stop a member, and there is nowhere to say so.
            }
        }
    }

    /** Returns null if the thread is to end. */
    @SuppressWarnings("WaitNotInLoop") // waking early only ends the thread, and the next line starts another
    private synchronized byte @Nullable [] next() {
        writing = false;
        if (lines.isEmpty()) {
            reportGap();
        }
        if (lines.isEmpty()) {
            notifyAll();
            try {
                wait(IDLE_MILLIS);
            } catch (InterruptedException e) {
                // The flag stays clear, because it would close an output that is a channel.
            }
        }
        byte[] line = lines.poll();
        if (line == null) {
            running = false;
            return null;
        }
        bytes -= line.length;
        writing = true;
        writingSinceNanos = System.nanoTime();
        return line;
    }
}
