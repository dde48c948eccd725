package dev.quoin.server.raft;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SoftState;

/** The leader, term and commit index, written on Raft's thread for other threads to read. */
final class RaftStatus {

    private static final long NEVER = Long.MAX_VALUE;

    private final long id;

    private boolean soleVoter;

    /**
     * The first commit index of this member's term, while it leads as the only voter; otherwise {@link #NEVER}. All
     * writes that earlier leaders or processes acknowledged lie before that index.
     */
    private volatile long soleLeaderFrom = NEVER;

    private long soleLeaderTerm;

    private volatile long leader;
    private volatile long term;
    private volatile long committed;
    private volatile long lastIndex;
    private volatile long lastTerm;

    RaftStatus(long id) {
        this.id = id;
    }

    /** Copies Raft's present state. */
    void observe(Raft raft, SoftState softState) {
        term = raft.term();
        leader = softState.leader();
        committed = raft.committed();
        lastTerm = raft.termAt(raft.lastIndex());
        lastIndex = raft.lastIndex();
        ConfState configuration = raft.confState();
        soleVoter = !configuration.isJoint()
                && configuration.voters().size() == 1
                && configuration.voters().get(0) == id;
        boolean soleLeader = soleVoter
                && softState.role() == RaftRole.LEADER
                && committed > 0
                && committed >= raft.firstIndex() - 1
                && raft.termAt(committed) == term;
        if (!soleLeader) {
            soleLeaderFrom = NEVER;
        } else if (soleLeaderFrom == NEVER || soleLeaderTerm != term) {
            soleLeaderTerm = term;
            soleLeaderFrom = committed;
        }
    }

    /** Whether this member is the only voter. Raft's thread. */
    boolean soleVoter() {
        return soleVoter;
    }

    /** Whether every acknowledged write is known to be applied once this index is. */
    boolean soleLeaderAt(long appliedIndex) {
        return appliedIndex >= soleLeaderFrom;
    }

    long leader() {
        return leader;
    }

    long term() {
        return term;
    }

    LogPosition logEnd() {
        long index = lastIndex;
        return new LogPosition(lastTerm, index);
    }

    long committed() {
        return committed;
    }
}
