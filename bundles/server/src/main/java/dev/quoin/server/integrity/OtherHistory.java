package dev.quoin.server.integrity;

import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.LogConflicts;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a member from serving clients when {@link LogConflicts} finds that its log has diverged from the cluster's. The member keeps its
 * data, which is not corrupt and may be the only copy of acknowledged writes.
 *
 * <p>The divergence is recorded in a file, and applies to every later start until an operator resolves it. A later leader might not reveal
 * the divergence again, because both logs can have entries with the same indexes and terms.
 */
final class OtherHistory implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(OtherHistory.class);

    private final LogConflicts conflicts;
    private final Membership membership;
    private final Supplier<MvccStore> keyValues;
    private final Workers workers;
    private final MembershipFiles files;
    private final Consumer<String> stopServing;

    /** Whether a worker has accepted the task that reports the conflict. Only the timer's thread uses it. */
    private boolean reported;

    OtherHistory(Integrity.State state, Integrity.Paths paths, MembershipFiles files, Consumer<String> stopServing) {
        this.conflicts = paths.loop().conflicts();
        this.membership = state.membership();
        this.keyValues = state.keyValues();
        this.workers = paths.workers();
        this.files = files;
        this.stopServing = stopServing;
    }

    /** Keeps the member out of service if an earlier run has found another history. */
    void resume() throws IOException {
        files.otherHistory().ifPresent(this::stopServing);
    }

    @Override
    public void run() {
        if (!reported) {
            conflicts.outvotedBy().ifPresent(conflict -> reported = workers.maintain(() -> report(conflict)));
        }
    }

    private void report(LogConflicts.Conflict conflict) {
        ClusterMember leader = membership.member(conflict.leader());
        String name = leader == null ? "member " + MemberIds.hex(conflict.leader()) : leader.describe();
        String evidence = "the leader, " + name + ", had another entry at index " + conflict.index()
                + ", and this member is at revision " + keyValues.get().revision();
        try {
            files.setOtherHistory(evidence);
        } catch (IOException e) {
            LOG.atError().setCause(e).log("failed to record that this member has another history");
        }
        stopServing(evidence);
    }

    private void stopServing(String evidence) {
        stopServing.accept("this member has another history than its cluster: " + evidence.replaceAll("\\p{Cc}", " ")
                + ". That happens when a member has got an older disk back. This member may have acknowledged writes"
                + " that the others lack, so its data is kept, and no client is served."
                + " Choose the history to keep: see docs/recovery.md#a-member-with-another-history");
    }
}
