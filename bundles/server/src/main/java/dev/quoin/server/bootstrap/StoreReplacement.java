package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.RebuildAdvice;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link StoragePlan}: builds the new store beside the old one and verifies it, switches once the log has been
 * opened on it, and deletes last. Until the switch the source and the old store are unchanged, so that the next start
 * makes the same plan after a crash.
 *
 * <p>A large database of etcd is imported in one pass, and the new store is verified by the checksum scan while the member
 * serves. That is safe because this database is never deleted.
 */
final class StoreReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(StoreReplacement.class);
    private static final long EVERY_INDEX = -1;

    private final MemberOptions options;
    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final Disk disk;
    private final Checkpoints checkpoints;
    private final ReceivedDatabases received;
    private final StateFile stateFile;

    /** An open store, with its key-value state if the import has built that. The caller closes both. */
    record Built(StateStore store, @Nullable MvccStore keyValues) {}

    StoreReplacement(
            MemberOptions options, MemberDependencies dependencies, Checkpoints checkpoints, StateFile stateFile) {
        this.stateFile = stateFile;
        this.options = options;
        this.directory = options.directory();
        this.dependencies = dependencies;
        this.disk = dependencies.disk();
        this.checkpoints = checkpoints;
        this.received = new ReceivedDatabases(directory, disk, dependencies.images());
    }

    /** Frees the space of files that a crash left half written. */
    void deleteUnfinished() throws IOException {
        received.deleteUnfinished();
        checkpoints.deleteUnfinished();
    }

    /** The store that a plan leads to; null if its source was damaged and is set aside, so that another plan is needed. */
    @Nullable
    Built build(StoragePlan plan) throws IOException, BootException {
        if (plan.source() == Source.BACKEND) {
            return new Built(Objects.requireNonNull(plan.store()), null);
        }
        (plan.source() == Source.ETCD_DATABASE ? LOG.atInfo() : LOG.atWarn())
                .addKeyValue("path", plan.file())
                .addKeyValue("reason", plan.reason())
                .log("rebuilding the backend");
        try {
            return plan.source() == Source.LOG
                    ? new Built(dependencies.backend().openNext(directory.snap()), null)
                    : copy(plan);
        } catch (DamagedImageException e) {
            setAside(plan, e);
            return null;
        }
    }

    private Built copy(StoragePlan plan) throws IOException, BootException {
        CopiedFiles files = plan.source() == Source.RECEIVED_SNAPSHOT ? received.files(plan.index()) : null;
        if (files != null) {
            return new Built(adopt(files, plan.index()), null);
        }
        // etcd changes a restored snapshot without updating the SHA-256 at its end.
        try (BackendSnapshot image = plan.source() == Source.ETCD_DATABASE
                ? dependencies.images().read(plan.file())
                : dependencies.images().readVerified(plan.file())) {
            accept(plan, image);
            if (plan.source() == Source.RECEIVED_SNAPSHOT && !received.hasRoomToInstall(plan.index())) {
                // The log continues only the received database, and every start begins with it until it is installed.
                LOG.warn("deleting the outdated backend to make room for the leader's snapshot");
                checkpoints.deleteBefore(plan.index());
                dependencies.backend().discard(directory.snap());
            }
            StateStore next = dependencies.backend().openNext(directory.snap());
            return SafeCaller.closeOnFailure(next, () -> {
                if (plan.source() == Source.ETCD_DATABASE) {
                    boolean scanned = options.integrity().scrub().bytesPerSecond() > 0;
                    if (scanned && next.durable() && checkpoints.isLargeWithoutDigest(plan.file())) {
                        return new Built(next, importInOnePass(plan, image, next));
                    }
                    writeCheckpoint(plan, image);
                }
                ImageImport.copy(image, next);
                verify(next, image);
                return new Built(next, null);
            });
        }
    }

    /** Checks an image, and makes durable what must precede its import. */
    private void accept(StoragePlan plan, BackendSnapshot image) throws IOException, BootException {
        StateChecks.checkDatabase(image, options, dependencies);
        long reached = ConsistentIndex.read(image);
        String behind = "the database " + plan.file() + " ends at index " + reached + ", before the newest snapshot at "
                + plan.index();
        if (plan.source() == Source.FETCHED_DATABASE) {
            // The log stays, with the vote and the acknowledged entries. It must continue the database.
            if (reached < plan.index()) {
                throw new DamagedImageException(behind);
            }
            new ReplacedData(directory, disk).keep(reached);
            stateFile.update(state -> state.withRebuiltTo(reached));
        } else if (plan.source() == Source.ETCD_DATABASE && reached < plan.index()) {
            throw new BootException(behind + "; start etcd once on this directory first");
        }
    }

    /** Fills the store and builds the key index in one scan. The database becomes the checkpoint once all of it was readable. */
    private MvccStore importInOnePass(StoragePlan plan, BackendSnapshot image, StateStore next) throws IOException {
        AtomicReference<@Nullable MvccStore> opened = new AtomicReference<>();
        try {
            MvccStore keyValues = ImageImport.copy(image, next, records -> {
                EtcdRelease release = Booted.release(options, VersionState.storedVersion(next));
                MvccStore indexed = dependencies
                        .keyValues()
                        .open(next, new LevelSettings(options, release.level()).keyValues(), records);
                opened.set(indexed);
                return indexed;
            });
            linkCheckpoint(plan, image);
            return keyValues;
        } catch (IOException | RuntimeException | LinkageError e) {
            MvccStore abandoned = opened.get();
            try (abandoned) {
                throw e;
            }
        }
    }

    private void linkCheckpoint(StoragePlan plan, BackendSnapshot image) throws IOException {
        try {
            checkpoints.link(plan.index(), plan.file());
        } catch (IOException e) {
            LOG.atInfo()
                    .addKeyValue("error", e.toString())
                    .log("cannot link etcd's database as a checkpoint; copying it");
            writeCheckpoint(plan, image);
        }
    }

    /** etcd's database may hold what no entry does, and the engine may keep nothing. */
    private void writeCheckpoint(StoragePlan plan, BackendSnapshot image) throws IOException {
        try {
            checkpoints.write(plan.index(), image);
        } catch (DamagedImageException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot copy " + plan.file() + " to a checkpoint: " + FailureText.of(e, plan.file())
                            + "; the database is unchanged. Check the disk and its free space, then start again",
                    e);
        }
    }

    /** Reads the copy back. A store in memory replaces nothing on disk. */
    private static void verify(StateStore next, BackendSnapshot image) throws IOException {
        if (next.durable()) {
            try (BackendSnapshot copied = next.pin()) {
                if (!StoragePlanner.samePairs(image, copied)) {
                    throw new BackendException("the rebuilt backend differs from its source; check the disk");
                }
            }
        }
    }

    private StateStore adopt(CopiedFiles files, long index) throws IOException, BootException {
        try {
            StateStore next = dependencies.backend().openNext(directory.snap(), files);
            return SafeCaller.closeOnFailure(next, () -> {
                try (BackendSnapshot copied = next.pin()) {
                    ReceivedDatabases.check(copied, index);
                    return next;
                }
            });
        } catch (DamagedStoreException | CorruptRecordException e) {
            throw new BootException(files.directory() + " is damaged: " + e.getMessage() + help(), e);
        }
    }

    /** Renames a damaged fetched database, or a checkpoint after index 0. Damage in any other source stops the start. */
    private void setAside(StoragePlan plan, DamagedImageException damage) throws IOException, BootException {
        boolean fetched = plan.source() == Source.FETCHED_DATABASE;
        if (!fetched && (plan.source() != Source.CHECKPOINT || plan.index() == 0)) {
            String help =
                    switch (plan.source()) {
                        case ETCD_DATABASE ->
                            "; copy the file back from a backup, or, in a cluster, remove this member and add it"
                                    + " again with an empty --data-dir";
                        case CHECKPOINT ->
                            ". If no v2 keys were migrated to v3, the log holds all data: move the file away"
                                    + " and start again. If some were, the file is needed" + help();
                        default -> help();
                    };
            throw new BootException(damage.getMessage() + help, damage);
        }
        Path aside = Path.of(plan.file() + (fetched ? DataLayout.REFUSED_SUFFIX : ".broken"));
        LOG.atError().setCause(damage).addKeyValue("path", aside).log("a database cannot be used, and is set aside");
        rename(plan.file(), aside);
    }

    /**
     * Switches to the store that {@link #build} returned, and then removes the copies that it makes obsolete. Those of etcd are left to
     * {@link Takeover}.
     *
     * @param start the index from which the log was opened; a repair may have moved it past the plan's
     */
    void finish(StoragePlan plan, StateStore store, long start) throws IOException {
        if (plan.source() != Source.BACKEND) {
            disk.delete(directory.keptIndex());
            dependencies.backend().activate(store);
        }
        boolean hasEtcdDatabase = directory.hasEtcdDatabase(disk);
        if (plan.source() == Source.FETCHED_DATABASE) {
            received.deleteUpTo(EVERY_INDEX);
        } else if (!hasEtcdDatabase) {
            received.settle(plan.index(), checkpoints);
        } else if (plan.source() == Source.ETCD_DATABASE) {
            checkpoints.deleteBefore(plan.index());
        }
        if (!hasEtcdDatabase && disk.exists(directory.etcdDatabase())) {
            disk.delete(directory.etcdDatabase());
        }
        if (plan.source() == Source.FETCHED_DATABASE) {
            // The file goes last: while it exists, a start repeats all this. Other checkpoints may hold the corruption.
            stateFile.update(state -> state.withFence(""));
            checkpoints.deleteBefore(EVERY_INDEX);
            rename(plan.file(), directory.checkpoint(start));
            LOG.info("the backend was rebuilt from another member's database; this member is no longer fenced");
        }
    }

    private String help() {
        return ". A cluster's only member needs a restored snapshot, which loses the writes since then. Otherwise "
                + RebuildAdvice.of(directory);
    }

    private void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
        disk.syncDirectory(directory.snap());
    }
}
