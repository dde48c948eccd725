package dev.quoin.raft.tracker;

import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.raft.invariant.Invariant;

/**
 * A leader's view of one follower.
 *
 * <p>Invariant: {@code match < next}. Entries up to {@code match} are on the follower's disk. In REPLICATE state those
 * before {@code next} are in flight; in PROBE state {@code next} is a guess. In SNAPSHOT state
 * {@code next == pendingSnapshot + 1}.
 */
public final class Progress {

    private final Inflights inflights;
    private ProgressState state = ProgressState.PROBE;
    private long match;
    private long next;
    private long pendingSnapshot;
    /** The highest commit index sent. Lowered when the appends that carried it are probably lost. */
    private long sentCommit;

    private boolean recentActive;
    private boolean flowPaused;
    private boolean learner;

    /** A follower in PROBE state, for which {@code next} is a guess. */
    public Progress(long next, boolean learner, boolean recentActive, Inflights inflights) {
        this.next = next;
        this.learner = learner;
        this.recentActive = recentActive;
        this.inflights = inflights;
    }

    /** Enters PROBE state: one append for each heartbeat, until the follower's last matching index is known. */
    public void becomeProbe() {
        long delivered = state == ProgressState.SNAPSHOT ? pendingSnapshot : 0;
        enter(ProgressState.PROBE);
        next = Math.max(match, delivered) + 1;
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Enters REPLICATE state: appends are pipelined from the first unacknowledged index. */
    public void becomeReplicate() {
        enter(ProgressState.REPLICATE);
        next = match + 1;
    }

    /** Enters SNAPSHOT state: no append is sent until the snapshot has arrived or failed. */
    public void becomeSnapshot(long index) {
        enter(ProgressState.SNAPSHOT);
        pendingSnapshot = index;
        next = index + 1;
        sentCommit = index;
    }

    /** The snapshot did not arrive: probe again from what was acknowledged. */
    public void snapshotFailed() {
        pendingSnapshot = 0;
        becomeProbe();
    }

    private void enter(ProgressState newState) {
        flowPaused = false;
        pendingSnapshot = 0;
        state = newState;
        inflights.reset();
    }

    /** Records that an append with {@code count} entries was sent. */
    public void sentEntries(int count, long bytes) {
        if (state == ProgressState.REPLICATE) {
            if (count > 0) {
                next += count;
                inflights.add(next - 1, bytes);
            }
            // While the window is full, each append waits for a response to the one before.
            flowPaused = inflights.full();
            return;
        }
        Invariant.check(state == ProgressState.PROBE, "append sent in snapshot state");
        if (count > 0) {
            flowPaused = true;
        }
    }

    /** Records that a commit index was sent. */
    public void sentCommit(long commit) {
        sentCommit = Math.max(sentCommit, commit);
    }

    /** Whether sending the commit index now could advance the follower's. */
    public boolean canBumpCommit(long commit) {
        return commit > sentCommit && sentCommit < next - 1;
    }

    /** Raises {@code match} to an acknowledged index; false if it is that high already. */
    public boolean maybeUpdate(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        flowPaused = false;
        return true;
    }

    /**
     * Lowers {@code next} after the follower rejected the append after index {@code rejected}; the logs may match at
     * {@code hint}. Returns false if the rejection is stale.
     *
     * <p>A probed follower that rejects an index it had acknowledged has lost entries, so {@code match} is reset to 0.
     * If that rejection was merely delayed, the next acknowledgement restores {@code match}.
     */
    public boolean maybeDecreaseTo(long rejected, long hint) {
        if (state == ProgressState.REPLICATE) {
            if (rejected <= match) {
                return false;
            }
            next = match + 1;
            sentCommit = Math.min(sentCommit, next - 1);
            return true;
        }
        if (next - 1 != rejected) {
            return false;
        }
        if (rejected <= match && hint < match) {
            match = 0;
        }
        next = Math.max(Math.min(rejected, hint + 1), match + 1);
        sentCommit = Math.min(sentCommit, next - 1);
        flowPaused = false;
        return true;
    }

    /** Frees the window up to an acknowledged index. */
    public void freeInflightsTo(long index) {
        inflights.freeTo(index);
    }

    /** Whether entries may be in the next append. */
    public boolean admitsEntries() {
        return state != ProgressState.REPLICATE || !inflights.full();
    }

    /** Whether nothing may be sent now. */
    public boolean paused() {
        return state == ProgressState.SNAPSHOT || flowPaused;
    }

    /** Stops appends until the next answer to a heartbeat or append. */
    public void pause() {
        flowPaused = true;
    }

    /** Allows one more append. */
    public void resume() {
        flowPaused = false;
    }

    public void recentActive(boolean heard) {
        recentActive = heard;
    }

    /** Whether the follower was heard within the last election timeout. */
    public boolean recentActive() {
        return recentActive;
    }

    void learner(boolean isLearner) {
        learner = isLearner;
    }

    /** Whether the follower does not vote. */
    public boolean isLearner() {
        return learner;
    }

    public ProgressState state() {
        return state;
    }

    /** The highest index acknowledged. */
    public long match() {
        return match;
    }

    /** The next index to send. */
    public long next() {
        return next;
    }

    /** A copy for {@code Raft.status()}. */
    public dev.quoin.api.raft.Status.Progress toStatus() {
        return new dev.quoin.api.raft.Status.Progress(
                state, match, next, pendingSnapshot, recentActive, paused(), inflights.count(), learner);
    }

    @Override
    public String toString() {
        return state
                + " match=" + match
                + " next=" + next
                + (learner ? " learner" : "")
                + (paused() ? " paused" : "")
                + (pendingSnapshot > 0 ? " pendingSnap=" + pendingSnapshot : "")
                + (recentActive ? "" : " inactive")
                + (inflights.count() > 0 ? " inflight=" + inflights.count() : "")
                + (inflights.full() ? "[full]" : "");
    }
}
