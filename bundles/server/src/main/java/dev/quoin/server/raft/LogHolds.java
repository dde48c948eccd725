package dev.quoin.server.raft;

import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Status;
import dev.quoin.api.raft.Status.ProgressState;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The followers that are catching up, and the continuous backup, each with the index after which it needs the log. A hold ends some
 * time after it was last renewed, so a reader that has gone holds nothing. Not thread-safe.
 */
final class LogHolds {

    /** As long as etcd keeps its log after it has sent a snapshot. */
    private static final long FOLLOWER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long BACKUP_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The index of no hold. */
    static final long NONE = Long.MAX_VALUE;

    private record Hold(long index, long renewedNanos) {}

    private final Clock clock;
    private final Map<Long, Hold> followers = new HashMap<>();
    private Hold backup = new Hold(NONE, 0);

    /** The oldest snapshot that Raft was given since the last {@link #update}, which will show the follower that it is for. */
    private long offered = NONE;

    LogHolds(Clock clock) {
        this.clock = clock;
    }

    void follower(long id, long index) {
        followers.put(id, new Hold(index, clock.nanos()));
    }

    void backup(long index) {
        backup = new Hold(index, clock.nanos());
    }

    void offered(long snapshotIndex) {
        offered = Math.min(offered, snapshotIndex);
    }

    /** Moves the holds to where their followers are, renews them during a snapshot's transfer, and ends the old ones. */
    void update(Map<Long, Status.Progress> progress) {
        long now = clock.nanos();
        offered = NONE;
        progress.forEach((id, follower) -> {
            long index = follower.state() == ProgressState.REPLICATE ? follower.match() : follower.next() - 1;
            if (follower.state() == ProgressState.SNAPSHOT) {
                follower(id, index);
            } else {
                followers.computeIfPresent(id, (key, hold) -> new Hold(index, hold.renewedNanos()));
            }
        });
        followers.keySet().retainAll(progress.keySet());
        followers.values().removeIf(hold -> now - hold.renewedNanos() > FOLLOWER_NANOS);
        if (now - backup.renewedNanos() > BACKUP_NANOS) {
            backup = new Hold(NONE, now);
        }
    }

    boolean has(long follower) {
        return followers.containsKey(follower);
    }

    /** The lowest index that a follower holds. A hold below {@code floor} does not count, because its entries are gone. */
    long ofFollowers(long floor) {
        long lowest = offered >= floor ? offered : NONE;
        for (Hold hold : followers.values()) {
            lowest = hold.index() >= floor ? Math.min(lowest, hold.index()) : lowest;
        }
        return lowest;
    }

    /** The index that the backup holds, unless that is below {@code floor}. */
    long ofBackup(long floor) {
        return backup.index() >= floor ? backup.index() : NONE;
    }
}
