package dev.quoin.raft;

import java.util.random.RandomGenerator;

/**
 * Counts ticks. The election timeout is drawn again from [electionTicks, 2 * electionTicks) at each change of role, so that
 * split votes are rare (paper §5.2).
 */
final class Timers {

    private final int electionTicks;
    private final int heartbeatTicks;
    private final RandomGenerator random;
    private int electionElapsed;
    private int heartbeatElapsed;
    private int electionTimeout;

    Timers(int electionTicks, int heartbeatTicks, RandomGenerator random) {
        this.electionTicks = electionTicks;
        this.heartbeatTicks = heartbeatTicks;
        this.random = random;
    }

    void reset() {
        electionElapsed = 0;
        heartbeatElapsed = 0;
        electionTimeout = electionTicks + random.nextInt(electionTicks);
    }

    /** Called when the leader is heard, a vote is granted, or an election begins. */
    void restartElection() {
        electionElapsed = 0;
    }

    void tickElection() {
        electionElapsed++;
    }

    /** True if a follower or candidate has waited long enough. */
    boolean electionDue() {
        return electionElapsed >= electionTimeout;
    }

    /** True once in each election timeout: the leader then checks its quorum and abandons a transfer. */
    boolean leaderCheckDue() {
        if (electionElapsed < electionTicks) {
            return false;
        }
        electionElapsed = 0;
        return true;
    }

    /** Whether the leader was heard within the minimum election timeout (paper §6, thesis §4.2.3). */
    boolean inLease() {
        return electionElapsed < electionTicks;
    }

    boolean tickHeartbeat() {
        heartbeatElapsed++;
        if (heartbeatElapsed < heartbeatTicks) {
            return false;
        }
        heartbeatElapsed = 0;
        return true;
    }
}
