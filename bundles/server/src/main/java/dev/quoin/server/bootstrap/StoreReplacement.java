package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link StoragePlan}: builds the new store beside the old one and verifies it, switches once the log has been
 * opened on it, and deletes last. Until the switch the source and the old store are unchanged, so that the next start
 * makes the same plan after a crash.
 */
final class StoreReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(StoreReplacement.class);
    private static final long EVERY_INDEX = -1;
    private static final String HELP =
            "; in a cluster, run etcdutl rebuild on this member, and otherwise restore a snapshot";

    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final Disk disk;
    private final Checkpoints checkpoints;
    private final ReceivedDatabases received;
    private final StateFile stateFile;

    StoreReplacement(
            DataDirectory directory, MemberDependencies dependencies, Checkpoints checkpoints, StateFile stateFile) {
        this.stateFile = stateFile;
        this.directory = directory;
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
    StateStore build(StoragePlan plan) throws IOException, BootException {
        if (plan.source() == Source.BACKEND) {
            return plan.store();
        }
        (plan.source() == Source.ETCD_DATABASE ? LOG.atInfo() : LOG.atWarn())
                .addKeyValue("path", plan.file())
                .addKeyValue("reason", plan.reason())
                .log("rebuilding the backend");
        try {
            return plan.source() == Source.LOG ? dependencies.backend().openNext(directory.snap()) : copy(plan);
        } catch (DamagedImageException e) {
            setAside(plan, e);
            return null;
        }
    }

    private StateStore copy(StoragePlan plan) throws IOException, BootException {
        CopiedFiles files = plan.source() == Source.RECEIVED_SNAPSHOT ? received.files(plan.index()) : null;
        if (files != null) {
            return adopt(files, plan.index());
        }
        // etcd changes a restored snapshot without updating the SHA-256 at its end.
        try (BackendSnapshot image = plan.source() == Source.ETCD_DATABASE
                ? dependencies.images().read(plan.file())
                : dependencies.images().readVerified(plan.file())) {
            accept(plan, image);
            StateStore next = dependencies.backend().openNext(directory.snap());
            try {
                ImageImport.copy(image, next);
                verify(next, image);
                return next;
            } catch (IOException | RuntimeException | LinkageError e) {
                try (next) {
                    throw e;
                }
            }
        }
    }

    /** Checks an image that this member did not write, and makes durable what must precede its import. */
    private void accept(StoragePlan plan, BackendSnapshot image) throws IOException, BootException {
        long reached = ConsistentIndex.read(image);
        String behind = "the database " + plan.file() + " ends at index " + reached + ", before the newest snapshot at "
                + plan.index();
        if (plan.source() == Source.FETCHED_DATABASE) {
            // The log stays, with the vote and the acknowledged entries. It must continue the database.
            if (reached < plan.index()) {
                throw new DamagedImageException(behind);
            }
            stateFile.update(state -> state.withRebuiltTo(reached));
        } else if (plan.source() == Source.ETCD_DATABASE) {
            if (dependencies.auth() == null) {
                AbsentAuthStore.refuseEnabled(image);
            }
            if (reached < plan.index()) {
                throw new BootException(behind + "; start etcd once on this directory first");
            }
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
                    "cannot copy " + plan.file() + " to a checkpoint: " + e.getMessage()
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
            try (BackendSnapshot copied = next.pin()) {
                ReceivedDatabases.check(copied, index);
                return next;
            } catch (IOException | RuntimeException | LinkageError e) {
                try (next) {
                    throw e;
                }
            }
        } catch (DamagedStoreException | CorruptRecordException e) {
            throw new BootException(files.directory() + " is damaged: " + e.getMessage() + HELP, e);
        }
    }

    /** Renames a damaged fetched database, or a checkpoint after index 0. Damage in any other source stops the start. */
    private void setAside(StoragePlan plan, DamagedImageException damage) throws IOException, BootException {
        boolean fetched = plan.source() == Source.FETCHED_DATABASE;
        if (!fetched && (plan.source() != Source.CHECKPOINT || plan.index() == 0)) {
            String help =
                    switch (plan.source()) {
                        case ETCD_DATABASE ->
                            "; copying the file back from a backup, or, in a cluster, removing this member and adding"
                                    + " it again with an empty --data-dir, would help";
                        case CHECKPOINT ->
                            HELP + ". If no v2 keys were migrated to v3, the log holds all data: move the file away"
                                    + " and start again";
                        default -> HELP;
                    };
            throw new BootException(damage.getMessage() + help, damage);
        }
        Path aside = Path.of(plan.file() + (fetched ? ".refused" : ".broken"));
        LOG.atError().setCause(damage).addKeyValue("path", aside).log("a database cannot be used, and is set aside");
        rename(plan.file(), aside);
    }

    /**
     * Switches to the store that {@link #build} returned, and then removes the copies that it makes obsolete.
     *
     * @param start the index from which the log was opened; a repair may have moved it past the plan's
     */
    void finish(StoragePlan plan, StateStore store, long start) throws IOException {
        if (plan.source() != Source.BACKEND) {
            disk.delete(directory.keptIndex());
            dependencies.backend().activate(store);
        }
        if (received.has(plan.index()) && plan.source() != Source.FETCHED_DATABASE) {
            received.taken(plan.index(), checkpoints);
        }
        // Raft never accepted the other snapshots.
        received.deleteUpTo(EVERY_INDEX);
        if (directory.hasEtcdDatabase(disk)) {
            // If it kept its name, this stale database would be imported again should the backend be lost.
            LOG.atInfo().addKeyValue("path", directory.etcdDatabase()).log("renaming etcd's database to db.imported");
            rename(directory.etcdDatabase(), directory.snap().resolve("db.imported"));
            checkpoints.deleteBefore(plan.source() == Source.ETCD_DATABASE ? plan.index() : 0);
        } else if (disk.exists(directory.etcdDatabase())) {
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

    private void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
        disk.syncDirectory(directory.snap());
    }
}
