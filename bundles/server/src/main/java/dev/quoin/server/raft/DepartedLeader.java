package dev.quoin.server.raft;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election early when the leader's process is known to be gone; etcd waits for the election timeout. Raft's
 * thread.
 *
 * <p>This member forgets the leader, so that it may vote within the leader's lease, and asks for pre-votes. Those
 * change nothing if the other members still hear a leader, or are etcd members that keep the lease. The voters take
 * turns, a few ticks apart, so that votes are not split. A voter whose log is behind is rejected, and the next one
 * tries.
 */
final class DepartedLeader {

    private static final Logger LOG = LoggerFactory.getLogger(DepartedLeader.class);
    private static final long NEVER = Long.MAX_VALUE;

    /** A turn is for a pre-vote and a vote. Each takes a round trip, of which an election time-out should hold ten. */
    private static final int TURNS_PER_TIMEOUT = 5;
    /** The members' ticks are not aligned, so turns that are one tick apart could coincide. */
    private static final int TURN_TICKS_MIN = 2;

    private final long self;
    private final int turnTicks;
    private long ticks;
    private long turn = NEVER;
    private int round;
    private long term;

    DepartedLeader(long self, int electionTicks) {
        this.self = self;
        this.turnTicks = Math.max(TURN_TICKS_MIN, electionTicks / TURNS_PER_TIMEOUT);
    }

    /** Schedules this member's turn, if the departed member is its leader. */
    void departed(Raft raft, long member) {
        if (raft.leader() != member || raft.softState().role() != RaftRole.FOLLOWER) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("leader-member-id", Long.toHexString(member))
                .log("the leader's peer URLs refuse connections; starting an election early");
        raft.forgetLeader();
        term = raft.term();
        List<Long> candidates = raft.confState().voters().stream()
                .filter(voter -> voter != member)
                .sorted(Long::compareUnsigned)
                .toList();
        int place = candidates.indexOf(self);
        round = turnTicks * candidates.size();
        turn = place < 0 ? NEVER : ticks + 1 + (long) turnTicks * place;
    }

    /** Begins a pre-vote if it is this member's turn, and no election has begun since the leader departed. */
    void tick(Raft raft) {
        ticks++;
        if (ticks < turn) {
            return;
        }
        // A later term means that an election is under way. Slow disks may prolong it, and a pre-vote would abort it.
        boolean waiting = raft.leader() == Raft.NONE
                && raft.term() == term
                && (raft.softState().role() == RaftRole.FOLLOWER
                        || raft.softState().role() == RaftRole.PRE_CANDIDATE);
        if (!waiting) {
            turn = NEVER;
            return;
        }
        turn = ticks + round;
        raft.preCampaign();
    }
}
