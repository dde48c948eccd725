package dev.quoin.server.loop;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;

/**
 * Decides which ticks reach Raft. Raft's thread, but for {@link #standBack}.
 *
 * <p>As in etcd, time stops while the member waits for its own disk, so members whose disks are equally slow do not time each
 * other out. A leader's time goes on for one election time-out: it sends heartbeats meanwhile, and may transfer leadership.
 */
final class RaftClock {

    /** Election time-outs without a leader that a member which stands back leaves to the others; each needs at most two. */
    static final int STAND_BACK_TIMEOUTS = 4;

    /**
     * How much slower time passes without a leader on a slow disk. A request for votes leaves only after a sync, so time-outs that
     * are spread over less than a few syncs split every vote.
     */
    static final int SLOW_DISK_FACTOR = 3;

    private final Raft raft;
    private final RaftStatus status;
    private final int electionTicks;
    private final FirstContact contact;
    private final DepartedLeader departedLeader;
    private volatile boolean standsBack;
    private long writeTicks;
    private long slowTicks;
    private long leaderlessTicks;

    RaftClock(Raft raft, RaftStatus status, int electionTicks, FirstContact contact, DepartedLeader departedLeader) {
        this.raft = raft;
        this.status = status;
        this.electionTicks = electionTicks;
        this.contact = contact;
        this.departedLeader = departedLeader;
    }

    /** From now on this member campaigns only where the others elect no leader, as when it alone has the newest entries. */
    void standBack() {
        standsBack = true;
    }

    /** Raft has handled a message of this member. */
    void heard(long member) {
        contact.heard();
        if (member == raft.leader()) {
            leaderlessTicks = 0;
        }
    }

    /** A write to the log has ended. */
    void written() {
        writeTicks = 0;
    }

    /**
     * @param writing whether a Ready is being persisted
     * @param slowDisk whether a recent write took most of an election time-out
     */
    void tick(boolean writing, boolean slowDisk) {
        boolean passes;
        if (raft.softState().role() == RaftRole.LEADER) {
            leaderlessTicks = 0;
            passes = !writing || ++writeTicks <= electionTicks;
        } else {
            passes = !writing && (status.soleVoter() || (contact.made() && !defers() && !skips(slowDisk)));
        }
        if (passes) {
            raft.tick();
            departedLeader.tick(raft);
        }
    }

    /** Several units at once for a member that knows no leader, so that it need not wait for a whole election time-out. */
    void advance(int ticks) {
        for (int i = 0; i < ticks && raft.leader() == Raft.NONE && !standsBack; i++) {
            raft.tick();
        }
    }

    private boolean skips(boolean slowDisk) {
        return slowDisk && raft.leader() == Raft.NONE && ++slowTicks % SLOW_DISK_FACTOR != 0;
    }

    /** Without ticks the leader's lease would never end, and Raft would ignore every request for a vote. */
    private boolean defers() {
        if (!standsBack) {
            return false;
        }
        if (++leaderlessTicks == electionTicks) {
            raft.forgetLeader();
        }
        return leaderlessTicks <= (long) STAND_BACK_TIMEOUTS * electionTicks;
    }
}
