package dev.quoin.lib.log;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lines on their way to a pipe, a socket or a terminal, whose reader can stop. A thread writes them, and ends when there is
 * nothing to do. Lines that do not fit are dropped, and a line in their place gives their number. Thread-safe.
 *
 * <p>A descriptor with {@code O_NONBLOCK} is waited for like any other. In a framework no caller waits for the queue,
 * and stopping the bundle drains it, unless a write hangs for a second or the queue takes more than five. The launcher
 * and the tools wait for each line, unless a write has hung for a second.
 */
final class LineQueue {
    /** A line is accepted while fewer bytes than this are waiting. */
    static final int BYTES_MAX = (int) Math.min(2 << 20, Runtime.getRuntime().maxMemory() / 256);

    /** A write that takes longer than this shows that nobody reads. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long DRAIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long DRAIN_CHECK_MILLIS = 100;
    private static final long IDLE_MILLIS = 1_000;

    /** A line, or a number of dropped lines. */
    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    private record Entry(byte[] line, long dropped) {}

    private final LineWriter out;
    private final Queue<Entry> lines = new ArrayDeque<>();
    private long bytes;
    private long dropped;
    private boolean running;
    private boolean writing;
    private long writingSinceNanos;

    LineQueue(LineWriter out) {
        this.out = out;
    }

    /** Never waits for the reader. */
    synchronized void add(byte[] line) {
        if (bytes >= BYTES_MAX) {
            dropped++;
        } else {
            reportGap();
            lines.add(new Entry(line, 0));
            bytes += line.length;
        }
        if (!running) {
            Thread writer = new Thread(null, this::run, "quoin-log", 0, false) {
                @Override
                public void interrupt() {
                    // It would close the output's channel, which may be standard error.
                }
            };
            writer.setDaemon(true);
            writer.setContextClassLoader(null);
            writer.start();
            running = true;
        }
        notifyAll();
    }

    private void reportGap() {
        if (dropped > 0) {
            lines.add(new Entry(new byte[0], dropped));
            dropped = 0;
        }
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
        for (Entry entry = next(); entry != null; entry = next()) {
            if (entry.dropped() > 0) {
                out.reportGap(entry.dropped());
            } else {
                out.write(entry.line());
            }
        }
    }

    /** Returns null if the thread is to end. */
    @SuppressWarnings("WaitNotInLoop") // waking early only ends the thread, and the next line starts another
    private synchronized @Nullable Entry next() {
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
        Entry entry = lines.poll();
        if (entry == null) {
            running = false;
            return null;
        }
        bytes -= entry.line().length;
        writing = true;
        writingSinceNanos = System.nanoTime();
        return entry;
    }
}
