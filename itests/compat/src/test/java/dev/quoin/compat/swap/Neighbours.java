package dev.quoin.compat.swap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What other machines on the same host take of this one's processors, as Linux counts it, and of its disk. A put that waits for
 * them tells nothing of the server. Where nobody counts, nothing was taken.
 */
final class Neighbours implements AutoCloseable {

    /** Long enough for 50 counts of each processor. */
    private static final long EVERY_MILLIS = 500;

    private static final long DISK_EVERY_MILLIS = 20;

    /** What came meanwhile is served after that, and what came before may have waited into it. */
    private static final long AROUND_MILLIS = 1_000;

    private static final int PERCENT_MAX = 5;

    private final PutTimes times;
    private final DiskStalls disk;
    private final NavigableMap<Long, Long> percents = new ConcurrentSkipListMap<>();
    private final Thread thread = new Thread(this::run, "neighbours");
    private volatile boolean stopping;

    /** {@code directory} is on the server's disk. */
    Neighbours(PutTimes times, Path directory) throws IOException {
        this.times = times;
        this.disk = new DiskStalls(directory, times::elapsedMillis);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            ProcessorTimes before = ProcessorTimes.now();
            long due = times.elapsedMillis() + EVERY_MILLIS;
            while (!stopping) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(DISK_EVERY_MILLIS));
                disk.look();
                if (times.elapsedMillis() >= due) {
                    ProcessorTimes now = ProcessorTimes.now();
                    percents.put(times.elapsedMillis(), (long) now.percentStolenSince(before));
                    before = now;
                    due += EVERY_MILLIS;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The most that they took in half a second between the two. */
    long percentMax(long fromMillis, long toMillis) {
        return percents.subMap(fromMillis, toMillis).values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }

    /** How long they kept the disk from a small write between the two, at most. */
    long diskMillisMax(long fromMillis, long toMillis) {
        return disk.longestMillis(fromMillis, toMillis);
    }

    /**
     * The longest put that was due between the two while they took less than a twentieth, and not within a second of that, and left
     * the disk alone.
     */
    long longestPutWithoutMillis(long fromMillis, long toMillis) {
        // A step that had begun before also has puts of before.
        long first = fromMillis / PutTimes.STEP_MILLIS + 1;
        long behindLast = Math.max(first, toMillis / PutTimes.STEP_MILLIS);
        long nanos = 0;
        for (Map.Entry<Long, Long> step :
                times.course().subMap(first, behindLast).entrySet()) {
            if (leaveAlone(step.getKey() * PutTimes.STEP_MILLIS)) {
                nanos = Math.max(nanos, step.getValue());
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    private boolean leaveAlone(long millis) {
        return !disk.touch(millis, millis + PutTimes.STEP_MILLIS)
                && percentMax(millis - AROUND_MILLIS, millis + AROUND_MILLIS + EVERY_MILLIS) < PERCENT_MAX;
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        disk.close();
    }
}
