package dev.quoin.mvcc.watch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long a compaction waits for unsynced watchers before it deletes what they need. etcd hands a revision to its watchers
 * while it applies it, so no compaction can take it from them. Here they may have to read it from the store, which must keep it until
 * then. A client that does not read must not keep an operator from freeing space, so the wait for clients is short.
 *
 * <p>The hub's lock guards this class.
 *
 * <p>A watcher that is behind delays a compaction until 60 s after it fell behind, or was created. One with a full
 * stream delays it for 3 s, and for as long as other such watchers are served at least every 3 s. One that fills its
 * stream again while it catches up delays it until the stream has been full for 3 s in all; each revision above 4 MiB
 * restarts that count.
 */
final class CompactionDelay {
    /** A watcher delays compactions for at most this long after it fell behind. */
    static final long BEHIND_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The longest wait for a client. It is below the time-out of {@code etcdctl compact --physical}, which is 5 s. */
    static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final History history;
    private final LongSupplier clock;
    private final Map<Watcher, Lag> behind = new LinkedHashMap<>();

    /** When a watcher that delays a compaction last took events. Streams that queue for memory stall until it is their turn. */
    private long deliveredNanos;

    private static final class Lag {
        long deadlineNanos;
        long stalledNanos;
        boolean stalled;

        /** Whether it has the revision that put it behind. From then on its stalls add up, because its client is too slow. */
        boolean tookEvents;

        long endedStallsNanos;

        long stallsNanos(long now) {
            return endedStallsNanos + (stalled && tookEvents ? now - stalledNanos : 0);
        }
    }

    CompactionDelay(History history, LongSupplier clock) {
        this.history = history;
        this.clock = clock;
        this.deliveredNanos = clock.getAsLong() - STALL_NANOS_MAX;
    }

    /** Records that a watcher has changed its state. */
    void moved(Watcher watcher, boolean unsynced) {
        if (!unsynced) {
            behind.remove(watcher);
            return;
        }
        long now = clock.getAsLong();
        Lag lag = behind.get(watcher);
        if (lag == null) {
            lag = new Lag();
            lag.deadlineNanos = now + BEHIND_NANOS_MAX;
            behind.put(watcher, lag);
        }
        lag.endedStallsNanos = lag.stallsNanos(now);
        lag.stalled = watcher.state == Watcher.State.STALLED;
        if (lag.stalled) {
            lag.stalledNanos = now;
        }
    }

    /** Records that an unsynced watcher has taken events. Call it before {@link Watcher#next} is raised. */
    void delivered(Watcher watcher) {
        long now = clock.getAsLong();
        Lag lag = Objects.requireNonNull(behind.get(watcher));
        lag.tookEvents = true;
        if (hasRight(watcher, lag, history.compactRevision(), now)) {
            deliveredNanos = now;
        }
    }

    /** Records that those events were a large revision's. One of these fills any stream, so the next stall shows no slow client. */
    void deliveredLarge(Watcher watcher) {
        Lag lag = Objects.requireNonNull(behind.get(watcher));
        lag.tookEvents = false;
        lag.endedStallsNanos = 0;
    }

    /** Returns whether the compaction at a revision must not begin to delete yet. */
    boolean delays(long compaction) {
        long now = clock.getAsLong();
        for (Map.Entry<Watcher, Lag> entry : behind.entrySet()) {
            boolean moving = !entry.getValue().stalled
                    || now - entry.getValue().stalledNanos < STALL_NANOS_MAX
                    || now - deliveredNanos < STALL_NANOS_MAX;
            if (moving && hasRight(entry.getKey(), entry.getValue(), compaction, now)) {
                return true;
            }
        }
        return false;
    }

    /** The compaction's own revision counts, because it loses its previous values, and at level 3.4 its deletions. */
    private static boolean hasRight(Watcher watcher, Lag lag, long compaction, long now) {
        return watcher.needed() <= compaction
                && watcher.compactedAtStart < compaction
                && now - lag.deadlineNanos < 0
                && lag.stallsNanos(now) < STALL_NANOS_MAX;
    }
}
