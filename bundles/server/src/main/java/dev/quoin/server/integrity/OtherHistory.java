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
 * Takes a member out of service when {@link LogConflicts} has found that its cluster goes on with another history. Its data is not corrupt,
 * and may be the only copy of acknowledged writes. The finding is recorded beside the log, and holds for each later start: both histories
 * may have entries of the same indexes and terms, so a later leader need not show the contradiction again. Only a person ends it.
 */
final class OtherHistory implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(OtherHistory.class);

    private final LogConflicts conflicts;
    private final Membership membership;
    private final Supplier<MvccStore> keyValues;
    private final Workers workers;
    private final MembershipFiles files;
    private final Consumer<String> standApart;

    /** Touched only by the timer's thread. */
    private boolean told;

    OtherHistory(Integrity.State state, Integrity.Paths paths, MembershipFiles files, Consumer<String> standApart) {
        this.conflicts = paths.loop().conflicts();
        this.membership = state.membership();
        this.keyValues = state.keyValues();
        this.workers = paths.workers();
        this.files = files;
        this.standApart = standApart;
    }

    /** Keeps the member out of service if an earlier run has found another history. */
    void resume() throws IOException {
        files.otherHistory().ifPresent(this::standApart);
    }

    @Override
    public void run() {
        if (!told) {
            conflicts.outvotedBy().ifPresent(conflict -> told = workers.maintain(() -> tell(conflict)));
        }
    }

    private void tell(LogConflicts.Conflict conflict) {
        ClusterMember leader = membership.member(conflict.leader());
        String name = leader == null ? "member " + MemberIds.hex(conflict.leader()) : leader.describe();
        String evidence = "the leader, " + name + ", had another entry at index " + conflict.index()
                + ", and this member is at revision " + keyValues.get().revision();
        try {
            files.setOtherHistory(evidence);
        } catch (IOException e) {
            LOG.atError().setCause(e).log("failed to record that this member has another history");
        }
        standApart(evidence);
    }

    private void standApart(String evidence) {
        standApart.accept("this member has another history than its cluster: " + evidence.replaceAll("\\p{Cc}", " ")
                + ". That happens when a member has got an older disk back. This member may have acknowledged writes"
                + " that the others lack, so its data is kept, and no client is served."
                + " Choose the history to keep: see docs/recovery.md#a-member-with-another-history");
    }
}
