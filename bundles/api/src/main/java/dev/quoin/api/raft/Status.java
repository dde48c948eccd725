package dev.quoin.api.raft;

import java.util.Map;

/**
 * A copy of a member's state, for operators and metrics.
 *
 * @param id this member's ID
 * @param hardState term, vote and commit index as they are in memory
 * @param softState leader and role
 * @param applied the last index handed out for apply (or covered by a snapshot)
 * @param lastIndex the last index in the log
 * @param firstIndex the first index still in the log
 * @param leadTransferee the member that leadership is being handed to, or {@link Raft#NONE}
 * @param confState the configuration in force
 * @param progress on a leader, the replication progress of every member by ID, including its own; otherwise empty
 */
public record Status(
        long id,
        HardState hardState,
        SoftState softState,
        long applied,
        long lastIndex,
        long firstIndex,
        long leadTransferee,
        ConfState confState,
        Map<Long, Progress> progress) {

    /** The modes in which a leader replicates its log to a follower. */
    public enum ProgressState {
        /** The leader sends one append at a time, until it finds where the follower's log matches its own. */
        PROBE,
        /** The leader sends appends without waiting for each response. */
        REPLICATE,
        /** The leader sends no entries until the snapshot transfer has ended. */
        SNAPSHOT
    }

    /**
     * A leader's view of one follower.
     *
     * @param state the replication mode
     * @param match the highest index known to be on its disk
     * @param next the next index to send
     * @param pendingSnapshot in SNAPSHOT state the index of the snapshot under way, else 0
     * @param recentActive whether it was heard from within the last election timeout
     * @param paused whether the leader is currently holding back entries for the follower
     * @param inflight the number of unacknowledged APP messages
     * @param isLearner whether the follower is a learner, which does not vote
     */
    public record Progress(
            ProgressState state,
            long match,
            long next,
            long pendingSnapshot,
            boolean recentActive,
            boolean paused,
            int inflight,
            boolean isLearner) {}

    /** Creates a status with an immutable copy of the progress map. */
    public Status {
        progress = Map.copyOf(progress);
    }
}
