package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.policy.AbsentAuthStore;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ImageImport;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of an etcd whose directory this member takes over, {@code member/snap/db}. It keeps its name until the backend
 * durably holds it, and is {@code db.imported} from then on.
 */
final class EtcdDatabase {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdDatabase.class);
    private static final String IMPORTED = "db.imported";
    private static final String HELP =
            "; copying the file back from a backup, or, in a cluster, removing this member and adding"
                    + " it again with an empty --data-dir, would help";

    private final Disk disk;
    private final DatabaseImages images;
    private final Path snap;
    private final Path file;
    private final boolean authInstalled;

    EtcdDatabase(DataDirectory directory, MemberDependencies dependencies) {
        this.disk = dependencies.disk();
        this.images = dependencies.images();
        this.snap = directory.snap();
        this.authInstalled = dependencies.auth() != null;
        this.file = directory.etcdDatabase();
    }

    /** etcd's {@code etcdctl backup --with-v3} leaves an empty file when it fails on our directory. */
    void deleteIfEmpty() throws IOException {
        if (exists()) {
            boolean empty;
            try (DiskFile open = disk.openReadOnly(file)) {
                empty = open.size() == 0;
            }
            if (empty) {
                disk.delete(file);
            }
        }
    }

    boolean exists() {
        return disk.exists(file);
    }

    /**
     * Copies it to the checkpoint of the newest snapshot, and into an empty store. What it holds may be in no entry of the log,
     * and the store may be one that keeps nothing. The checkpoint comes first: once the store is complete, no start comes here.
     *
     * @param snapshotIndex index of the newest {@code .snap}, which it must have reached
     */
    void takeOver(StateStore store, long snapshotIndex, Checkpoints checkpoints) throws IOException, BootException {
        LOG.atInfo().addKeyValue("path", file).log("taking over an etcd's database");
        try (BackendSnapshot image = images.read(file)) {
            if (!authInstalled) {
                AbsentAuthStore.refuseEnabled(image);
            }
            long reached = ConsistentIndex.read(image);
            if (reached < snapshotIndex) {
                throw new BootException(
                        "the database " + file + " ends at index " + reached + ", before the newest snapshot at "
                                + snapshotIndex + "; start etcd once on this directory first");
            }
            writeCheckpoint(snapshotIndex, image, checkpoints);
            ImageImport.copy(image, store);
        } catch (DamagedImageException e) {
            throw new BootException(e.getMessage() + HELP, e);
        }
        checkpoints.deleteBefore(snapshotIndex);
        setAside();
    }

    private void writeCheckpoint(long index, BackendSnapshot image, Checkpoints checkpoints) throws IOException {
        try {
            checkpoints.write(index, image);
        } catch (DamagedImageException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot copy " + file + " to a checkpoint: " + e.getMessage()
                            + "; the database is unchanged. Check the disk and its free space, then start again",
                    e);
        }
    }

    private void setAside() throws IOException {
        disk.rename(file, snap.resolve(IMPORTED));
        disk.syncDirectory(snap);
    }

    /** A crash or an etcd may have left one beside a whole backend; were that lost later, an old database would replace it. */
    void setAsideUnneeded() throws IOException {
        if (exists()) {
            LOG.atWarn()
                    .addKeyValue("path", file)
                    .log("the backend does not need this database of etcd: it is set aside");
            setAside();
        }
    }
}
