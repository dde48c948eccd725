package dev.quoin.server.loop;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;

/**
 * Decides whether time passes for Raft. To a follower that should not campaign none does: its election time-out never ends.
 * Raft's thread, but for {@link #standBack}.
 */
final class RaftClock {

    private final Raft raft;
    private final RaftStatus status;
    private final DiskStall stall;
    private final FirstContact contact;
    private final DepartedLeader departedLeader;
    private volatile boolean standsBack;

    RaftClock(Raft raft, RaftStatus status, DiskStall stall, FirstContact contact, DepartedLeader departedLeader) {
        this.raft = raft;
        this.status = status;
        this.stall = stall;
        this.contact = contact;
        this.departedLeader = departedLeader;
    }

    /** From now on this member does not campaign, unless it is the only voter. */
    void standBack() {
        standsBack = true;
    }

    /**
     * One unit of time. A leader's heartbeats need it whatever else is wrong, and a single voter has nobody to leave the
     * leadership to.
     */
    void tick() {
        boolean campaigns = mayCampaign() && contact.made();
        if (campaigns || status.soleVoter() || raft.softState().role() == RaftRole.LEADER) {
            raft.tick();
            departedLeader.tick(raft);
        }
    }

    /** Several units at once for a member that knows no leader, so that it need not wait for a whole election time-out. */
    void advance(int ticks) {
        for (int i = 0; i < ticks && raft.leader() == Raft.NONE && mayCampaign(); i++) {
            raft.tick();
        }
    }

    private boolean mayCampaign() {
        return !standsBack && !stall.stalled();
    }
}
