package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last step of a start on etcd's directory, which takes etcd's databases away. It comes when nothing can refuse the start any more, so
 * etcd can run on the directory until then. If a crash interrupts it, the next start repeats it.
 */
public final class Takeover {
    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final Disk disk;
    private final Checkpoints checkpoints;
    private final SnapshotMetadata start;

    /** @param start the snapshot from which the log was opened */
    public Takeover(
            DataDirectory directory, MemberDependencies dependencies, Checkpoints checkpoints, SnapshotMetadata start) {
        this.directory = directory;
        this.dependencies = dependencies;
        this.disk = dependencies.disk();
        this.checkpoints = checkpoints;
        this.start = start;
    }

    /** Does nothing without a database of etcd. Call it before an entry is applied to the store and the tree. */
    public void complete(StateStore store, V2Store tree) throws IOException {
        if (!directory.hasEtcdDatabase(disk)) {
            return;
        }
        List<SnapshotMark> mark = List.of(new SnapshotMark(start.index(), start.term(), null));
        if (start.index() > 0
                && dependencies.snapshots().newestStored(directory.snap(), mark).isEmpty()) {
            // etcd 3.8 writes no such file.
            dependencies.snapshots().save(directory.snap(), start, tree.snapshot());
        }
        new ReceivedDatabases(directory, disk, dependencies.images()).settle(start.index(), checkpoints);
        // If it kept its name, this stale database would be imported again should the backend be lost.
        Path imported = directory.snap().resolve("db.imported");
        // An etcd that was started by mistake leaves a database too, which must not replace the imported one.
        Path kept = !disk.exists(imported) || isAtIndexOf(store)
                ? imported
                : directory.snap().resolve("db.set-aside");
        LOG.atInfo()
                .addKeyValue("path", directory.etcdDatabase())
                .log("renaming etcd's database to " + kept.getFileName());
        disk.rename(directory.etcdDatabase(), kept);
        disk.syncDirectory(directory.snap());
    }

    private boolean isAtIndexOf(StateStore store) throws IOException {
        try (BackendSnapshot database = dependencies.images().read(directory.etcdDatabase())) {
            return ConsistentIndex.read(database) == ConsistentIndex.read(store);
        } catch (DamagedImageException e) {
            return false;
        }
    }
}
