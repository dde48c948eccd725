package dev.quoin.mvcc;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.CompactedException;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that open ranges read. A compaction refuses new readers at once, but deletes nothing while an open range is
 * below it, for {@link #WAIT_NANOS_MAX} at most. Any thread.
 */
final class Pins {
    /** Longest that a compaction waits for readers. Those that are left then fail as compacted. */
    static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Revisions revisions;
    private final Clock clock;

    /** Number of open ranges by revision. */
    private final TreeMap<Long, Integer> pinned = new TreeMap<>();

    /** Wakes the compaction that waits; null where none does. */
    private @Nullable Runnable waiting;

    private long waitingSince;

    Pins(Revisions revisions, Clock clock) {
        this.revisions = revisions;
        this.clock = clock;
    }

    synchronized void pin(long revision) throws CompactedException {
        if (revision < revisions.compacted) {
            throw new CompactedException();
        }
        pinned.merge(revision, 1, Integer::sum);
    }

    void release(long revision) {
        synchronized (this) {
            pinned.computeIfPresent(revision, (at, count) -> count == 1 ? null : count - 1);
            if (revisions.released) {
                notifyAll();
            }
        }
        if (revision < revisions.compacted) {
            wake();
        }
    }

    /**
     * Throws if a compaction has begun to delete records that a read at this pinned revision may need. Call it after the
     * read.
     */
    void verify(long revision) throws CompactedException {
        if (revision < revisions.reclaimed) {
            throw new CompactedException();
        }
    }

    /**
     * Returns whether a compaction may begin to delete now.
     *
     * @param wake if the result is false, this is run when the compaction should ask again
     */
    synchronized boolean admits(long compaction, Runnable wake) {
        if (!pinned.isEmpty() && pinned.firstKey() < compaction) {
            if (waiting == null) {
                waitingSince = clock.nanos();
            }
            if (clock.nanos() - waitingSince < WAIT_NANOS_MAX) {
                waiting = wake;
                return false;
            }
            pinned.headMap(compaction).clear();
        }
        waiting = null;
        revisions.reclaimed = compaction;
        return true;
    }

    /** Waits a limited time until no range is open. {@link Revisions#released} must be set. */
    synchronized void awaitNone(long nanosMax) {
        long deadline = System.nanoTime() + nanosMax;
        try {
            for (long left = nanosMax; left > 0 && !pinned.isEmpty(); left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void wake() {
        Runnable wake;
        synchronized (this) {
            wake = waiting;
        }
        if (wake != null) {
            wake.run();
        }
    }
}
