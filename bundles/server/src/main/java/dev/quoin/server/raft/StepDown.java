package dev.quoin.server.raft;

import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.Status;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a leader whose disk has stalled. Raft's thread.
 *
 * <p>The successor is an active voter that has all committed entries, and has promptly written entries that are stalled
 * here. That shows that its own disk works, which matters because disks of one machine or storage system stall
 * together. Without such a voter the leader stays. Transfers back off exponentially, so that leadership does not circle
 * among members whose disks are slow in turn.
 */
final class StepDown {

    private static final Logger LOG = LoggerFactory.getLogger(StepDown.class);
    private static final long BACK_OFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);
    private static final long BACK_OFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** After this long without a transfer, the back-off starts again from its minimum. */
    private static final long FORGOTTEN_NANOS = 2 * BACK_OFF_NANOS_MAX;

    private final Clock clock;
    private final SlowFollowers slow;
    private boolean before;
    private long lastNanos;
    private long backOffNanos = BACK_OFF_NANOS_MIN;

    StepDown(Clock clock, int electionTicks) {
        this.clock = clock;
        this.slow = new SlowFollowers(electionTicks);
    }

    void tick(Raft raft) {
        slow.tick(raft);
    }

    /**
     * Starts a transfer if this member leads, a successor exists and the back-off has passed. Returns whether it did.
     */
    boolean transferLeadership(Raft raft, long self) {
        if (raft.softState().role() != RaftRole.LEADER) {
            return false;
        }
        Status status = raft.status();
        if (status.progress().size() == 1) {
            return false;
        }
        long successor = successor(status, self);
        if (successor == Raft.NONE) {
            LOG.debug("no other voter has the stalled entries; this member stays leader with a stalled disk");
            return false;
        }
        long now = clock.nanos();
        if (before && now - lastNanos < backOffNanos) {
            LOG.debug("leadership was recently transferred for a stalled disk; this member stays leader");
            return false;
        }
        boolean forgotten = before && now - lastNanos > FORGOTTEN_NANOS;
        backOffNanos = !before || forgotten ? BACK_OFF_NANOS_MIN : Math.min(2 * backOffNanos, BACK_OFF_NANOS_MAX);
        before = true;
        lastNanos = now;
        LOG.atWarn()
                .addKeyValue("transferee-member-id", Long.toHexString(successor))
                .log("this leader's disk has stalled; it steps down");
        raft.transferLeadership(successor);
        return true;
    }

    private long successor(Status status, long self) {
        long best = Raft.NONE;
        Status.Progress own = status.progress().get(self);
        // A removed leader has no progress entry, but leads until it steps down.
        long written = own == null ? 0 : own.match();
        long bestMatch = Math.max(written, status.hardState().commit() - 1);
        for (Map.Entry<Long, Status.Progress> member : status.progress().entrySet()) {
            Status.Progress progress = member.getValue();
            boolean able = member.getKey() != self
                    && !progress.isLearner()
                    && progress.recentActive()
                    && !slow.contains(member.getKey());
            if (able && progress.state() == Status.ProgressState.REPLICATE && progress.match() > bestMatch) {
                best = member.getKey();
                bestMatch = progress.match();
            }
        }
        return best;
    }
}
