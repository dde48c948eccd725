package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.RebuildAdvice;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at a data directory and decides which copy of the data is current, for the member and for {@code etcdutl}. It
 * replaces and deletes no copy; {@link StoreReplacement} carries a plan out.
 */
public final class StoragePlanner {

    private static final Logger LOG = LoggerFactory.getLogger(StoragePlanner.class);
    private static final byte[] FIRST = {};

    private final DataDirectory directory;
    private final Disk disk;
    private final WriteAheadLogs logs;
    private final SnapshotFiles snapshots;
    private final DatabaseImages images;
    private final ActiveBackend backend;
    private final Checkpoints checkpoints;
    private final ReceivedDatabases received;

    public StoragePlanner(
            DataDirectory directory,
            Disk disk,
            WriteAheadLogs logs,
            SnapshotFiles snapshots,
            DatabaseImages images,
            ActiveBackend backend) {
        this.directory = directory;
        this.disk = disk;
        this.logs = logs;
        this.snapshots = snapshots;
        this.images = images;
        this.backend = backend;
        this.checkpoints = new Checkpoints(directory, disk, images);
        this.received = new ReceivedDatabases(directory, disk, images);
    }

    /**
     * The plan for a member's start.
     *
     * @param damaged whether an earlier attempt found damage in the backend
     */
    StoragePlan planStart(boolean damaged) throws IOException, BootException {
        Optional<StoredSnapshot> newest = newestSnapshot();
        if (disk.exists(directory.fetchedDatabase())) {
            return new StoragePlan(
                    Source.FETCHED_DATABASE, directory.fetchedDatabase(), newest, null, "a rebuild was requested");
        }
        return damaged ? replacement(newest, true, "the backend is damaged") : withBackend(newest, true);
    }

    /**
     * The current copy of a stopped member. A fetched database is ignored until the member has accepted it.
     *
     * @param withLog false to leave the log unread; the plan then has no start, and a checkpoint is the newest one
     */
    public StoragePlan planOffline(boolean withLog) throws IOException, BootException {
        Optional<StoredSnapshot> newest = withLog ? newestSnapshot() : Optional.empty();
        return backend.durable(directory.snap())
                ? withBackend(newest, withLog)
                : replacement(newest, withLog, "the backend is in memory");
    }

    /** Usually the snapshot of the newest mark exists, and the log need not be read for older marks. */
    public Optional<StoredSnapshot> newestSnapshot() throws IOException {
        Optional<SnapshotMark> mark = logs.newestMark(directory.wal());
        if (mark.isEmpty() || mark.get().index() == 0) {
            return Optional.empty();
        }
        Optional<StoredSnapshot> newest = snapshots.newestStored(directory.snap(), List.of(mark.get()));
        if (newest.isEmpty() && needsNoSnapshotFile()) {
            SnapshotMetadata point = new SnapshotMetadata(
                    SnapshotMetadata.EMPTY.confState(),
                    mark.get().index(),
                    mark.get().term());
            return Optional.of(new StoredSnapshot(point, StoredBytes.of(new byte[0])));
        }
        return newest.isPresent() ? newest : snapshots.newestStored(directory.snap(), logs.marks(directory.wal()));
    }

    /** etcd 3.7 reads no {@code .snap} file, and 3.8 writes none. {@link MissingTree} takes what it would hold from the database. */
    private boolean needsNoSnapshotFile() throws IOException {
        if (!directory.hasEtcdDatabase(disk)) {
            return false;
        }
        try (BackendSnapshot database = images.read(directory.etcdDatabase())) {
            return VersionState.storedVersion(database)
                    .filter(version -> version.minor() >= 7)
                    .isPresent();
        } catch (DamagedImageException e) {
            return false;
        }
    }

    private StoragePlan withBackend(Optional<StoredSnapshot> newest, boolean withLog)
            throws IOException, BootException {
        String reason;
        try {
            StateStore store = backend.open(directory.snap());
            Optional<String> defect = SafeCaller.closeOnFailure(store, () -> defect(store, indexOf(newest)));
            if (defect.isEmpty()) {
                return new StoragePlan(Source.BACKEND, directory.backend(), newest, store, "");
            }
            reason = defect.get();
            store.close();
        } catch (DamagedStoreException | CorruptRecordException e) {
            LOG.atError().setCause(e).log("the backend is damaged");
            reason = "the backend is damaged (" + e.getMessage() + ")";
        }
        return replacement(newest, withLog, reason);
    }

    /** Returns why the log cannot be replayed into a store. */
    private Optional<String> defect(StateStore store, long snapshotIndex) throws IOException {
        long index = ConsistentIndex.read(store);
        if (ImageImport.unfinished(store)) {
            return Optional.of("the backend is incomplete");
        }
        if (index < snapshotIndex) {
            return Optional.of(
                    "the backend ends at index " + index + ", before the newest snapshot at " + snapshotIndex);
        }
        boolean hasBase = index == 0 && (directory.hasEtcdDatabase(disk) || disk.exists(directory.checkpoint(0)));
        return hasBase ? Optional.of("the backend is empty") : Optional.empty();
    }

    private StoragePlan replacement(Optional<StoredSnapshot> newest, boolean withLog, String reason)
            throws IOException, BootException {
        if (newest.isPresent() && received.has(indexOf(newest))) {
            return new StoragePlan(Source.RECEIVED_SNAPSHOT, received.location(indexOf(newest)), newest, null, reason);
        }
        List<SnapshotMark> marks = withLog ? logs.marks(directory.wal()) : List.of();
        StoragePlan own = ownCopy(marks, withLog, reason);
        if (directory.hasEtcdDatabase(disk)
                && (own == null || own.source() == Source.LOG || !supersedesEtcdDatabase(own.file()))) {
            return new StoragePlan(Source.ETCD_DATABASE, directory.etcdDatabase(), newest, null, reason);
        }
        if (own == null) {
            throw new BootException("the backend in " + directory.snap()
                    + " lacks entries that the log no longer holds (up to " + indexOf(newest)
                    + "), and there is no checkpoint to rebuild it from: " + reason + ". It is unchanged; restore the"
                    + " backend directory or a snapshot. In a cluster, you can instead "
                    + RebuildAdvice.of(directory));
        }
        return own;
    }

    /** The newest checkpoint from which the log continues, or else the log if it holds all history. */
    private @Nullable StoragePlan ownCopy(List<SnapshotMark> marks, boolean withLog, String reason) throws IOException {
        boolean wholeLog = !withLog || SnapshotMark.wholeHistory(marks);
        for (long index : checkpoints.indexes()) {
            List<SnapshotMark> same =
                    marks.stream().filter(mark -> mark.index() == index).toList();
            Optional<StoredSnapshot> start =
                    same.isEmpty() ? Optional.empty() : snapshots.newestStored(directory.snap(), same);
            if (start.isPresent() || !withLog || (index == 0 && wholeLog)) {
                return new StoragePlan(Source.CHECKPOINT, directory.checkpoint(index), start, null, reason);
            }
        }
        return wholeLog ? new StoragePlan(Source.LOG, directory.wal(), Optional.empty(), null, reason) : null;
    }

    /**
     * A checkpoint may date from before etcd last ran here, and etcd's offline migration changes its database without
     * changing the index. An interrupted import or write-back leaves the same data in both files.
     */
    private boolean supersedesEtcdDatabase(Path checkpoint) throws IOException {
        try (BackendSnapshot own = images.readVerified(checkpoint);
                BackendSnapshot etcd = images.read(directory.etcdDatabase())) {
            long ahead = ConsistentIndex.read(own) - ConsistentIndex.read(etcd);
            return ahead > 0 || (ahead == 0 && samePairs(own, etcd));
        } catch (DamagedImageException e) {
            return false;
        }
    }

    /** Compares all buckets that a database image holds. */
    public static boolean samePairs(BackendSnapshot one, BackendSnapshot other) throws IOException {
        for (Bucket bucket : Bucket.values()) {
            if (!bucket.inImages()) {
                continue;
            }
            try (BackendSnapshot.Cursor left = one.scan(bucket, FIRST, null);
                    BackendSnapshot.Cursor right = other.scan(bucket, FIRST, null)) {
                while (left.next()) {
                    if (!right.next()
                            || !Arrays.equals(left.key(), right.key())
                            || !Arrays.equals(left.value(), right.value())) {
                        return false;
                    }
                }
                if (right.next()) {
                    return false;
                }
            }
        }
        return true;
    }

    static long indexOf(Optional<StoredSnapshot> snapshot) {
        return snapshot.map(StoredSnapshot::index).orElse(0L);
    }
}
