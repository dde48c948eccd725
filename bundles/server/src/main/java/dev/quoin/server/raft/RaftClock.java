package dev.quoin.server.raft;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;

/**
 * Decides which ticks reach Raft. Raft's thread, except for {@link #standBack}.
 *
 * <p>As in etcd, the clock stops while the member waits for its own disk, so that members with equally slow disks do
 * not time each other out. A leader's clock runs on for one election timeout, in which it sends heartbeats and may
 * transfer leadership.
 */
final class RaftClock {

    /** For how many election timeouts without a leader a member stands back. Another member campaigns within two. */
    static final int STAND_BACK_TIMEOUTS = 4;

    /**
     * How much slower the clock runs while there is no leader and the disk is slow. A vote request is sent only after a
     * sync, so randomised timeouts that differ by less than a few syncs would split every vote.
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

    /** From now on this member campaigns only if the others elect no leader, as when only it has the newest entries. */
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

    /** Gives Raft several ticks at once, unless a leader is known or this member stands back. */
    void advance(int ticks) {
        for (int i = 0; i < ticks && raft.leader() == Raft.NONE && !standsBack; i++) {
            raft.tick();
        }
    }

    private boolean skips(boolean slowDisk) {
        return slowDisk && raft.leader() == Raft.NONE && ++slowTicks % SLOW_DISK_FACTOR != 0;
    }

    /**
     * Whether this tick is withheld because the member stands back. The leader is forgotten after one election timeout:
     * without ticks its lease would never end, and Raft would ignore every vote request.
     */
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
