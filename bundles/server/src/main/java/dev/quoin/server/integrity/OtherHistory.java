package dev.quoin.server.integrity;

import dev.quoin.api.env.Disk;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.LogConflicts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member out of service when {@link LogConflicts} has found that its cluster goes on with another history. Its data is not corrupt,
 * and may be the only copy of acknowledged writes. An empty file tells {@code etcdutl rebuild} that the member cannot keep its WAL. Each start
 * deletes that file, and looks at the leader's log anew.
 */
final class OtherHistory implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(OtherHistory.class);

    private final LogConflicts conflicts;
    private final Membership membership;
    private final Supplier<MvccStore> keyValues;
    private final Workers workers;
    private final Disk disk;
    private final DataDirectory directory;
    private final Consumer<String> standApart;

    /** Touched only by the timer's thread. */
    private boolean told;

    OtherHistory(
            Integrity.State state,
            Integrity.Paths paths,
            Disk disk,
            DataDirectory directory,
            Consumer<String> standApart) {
        this.conflicts = paths.loop().conflicts();
        this.membership = state.membership();
        this.keyValues = state.keyValues();
        this.workers = paths.workers();
        this.disk = disk;
        this.directory = directory;
        this.standApart = standApart;
    }

    /** Deletes what an earlier run has recorded. */
    void forget() throws IOException {
        if (disk.exists(marker())) {
            disk.delete(marker());
        }
    }

    @Override
    public void run() {
        if (!told) {
            conflicts.outvotedBy().ifPresent(conflict -> told = workers.maintain(() -> tell(conflict)));
        }
    }

    private void tell(LogConflicts.Conflict conflict) {
        try {
            disk.create(marker()).close();
            disk.syncDirectory(directory.snap());
        } catch (IOException e) {
            LOG.atError().setCause(e).log("failed to record that this member has another history");
        }
        ClusterMember leader = membership.member(conflict.leader());
        String name = leader == null ? "member " + MemberIds.hex(conflict.leader()) : leader.describe();
        standApart.accept("this member has another history than its cluster: the leader, "
                + name.replaceAll("\\p{Cc}", " ") + ", has another entry at index " + conflict.index()
                + ", as when a member has got an older disk back. This member's data, at revision "
                + keyValues.get().revision()
                + ", may have acknowledged writes that the others lack, so it is kept, and no client is served."
                + " Choose the history to keep: see docs/recovery.md#a-member-with-another-history");
    }

    private Path marker() {
        return directory.snap().resolve(DataLayout.OTHER_HISTORY);
    }
}
