package dev.quoin.raft;

import dev.quoin.api.raft.LogPosition;
import dev.quoin.raft.log.RaftLog;

/**
 * Entries that this member acknowledged and then lost to disk damage. A leader may have committed them on that
 * acknowledgement, so elections proceed as if they were still here: this member does not campaign, and votes only for
 * logs that have them. Replication uses the log as it is.
 *
 * <p>The restriction ends when the durable log is as up-to-date as the acknowledged one. A log that ends in a later
 * term qualifies: the leader of that term had every entry that was committed before it.
 */
final class LostEntries {

    private final LogPosition acknowledged;
    private final RaftLog log;
    private boolean recovered;

    LostEntries(LogPosition acknowledged, RaftLog log) {
        this.acknowledged = acknowledged;
        this.log = log;
    }

    /** Whether the durable log is still behind the acknowledged position. */
    boolean lasts() {
        if (!recovered && log.pendingSnapshot() == null) {
            recovered = new LogPosition(log.term(log.stable()), log.stable()).isAtLeast(acknowledged);
        }
        return !recovered;
    }

    /** Whether a candidate's log has what this member acknowledged. */
    boolean isCoveredBy(long candidateIndex, long candidateTerm) {
        return new LogPosition(candidateTerm, candidateIndex).isAtLeast(acknowledged);
    }
}
