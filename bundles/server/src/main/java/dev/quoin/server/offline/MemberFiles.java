package dev.quoin.server.offline;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Disk;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.StoragePlan;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.bootstrap.StoragePlanner;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.StoredMembership;
import dev.quoin.server.migration.Migrations;
import dev.quoin.server.providers.DataCheck;
import dev.quoin.server.providers.DirectoryListing;
import dev.quoin.server.providers.ProviderFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The files that only the server can interpret, in a directory that need not exist. Creating one opens nothing. */
public final class MemberFiles {
    private final Disk disk;
    private final DataDirectory directory;
    private final StateFile state;
    private final Migrations migrations;

    /** The providers that read the log and the copies of the data. */
    public record Readers(WriteAheadLogs logs, SnapshotFiles snapshots, DatabaseImages images, ActiveBackend backend) {}

    public MemberFiles(Disk disk, Path root, Path wal) {
        this.disk = disk;
        directory = new DataDirectory(root, wal, DataDirectory.of(root, "").snap());
        state = new StateFile(directory, disk);
        migrations = new Migrations(directory, disk, state);
    }

    public Path checkpoint(long index) {
        return directory.checkpoint(index);
    }

    /** Why the member is fenced; empty if it is not. Refuses the directory of a newer release. */
    public String fence() throws IOException {
        return state.read().fence();
    }

    /** Whether the WAL lacks entries that the member has acknowledged. */
    public boolean hasLostEntries() throws IOException {
        return !state.read().lostEntries().equals(LogPosition.START);
    }

    /**
     * Whether the WAL's entries after a store's index belong to the store's history. Beside a database that was fetched from another
     * member, the log may be a deposed leader's until its commit index has reached that database.
     */
    public boolean logContinues(long applied, long commit) throws IOException {
        return applied != migrations.state().rebuiltTo() || commit >= applied;
    }

    /** For a directory that goes back to etcd. */
    public void deleteState() throws IOException {
        state.delete();
        migrations.deleteMarkers();
        new ProviderFiles(directory.snap()).delete();
    }

    /** See {@link ProviderFiles#create}. */
    public static void recordProviders(Path snap, List<Provider> providers) throws IOException {
        new ProviderFiles(snap).create(providers);
    }

    /** Returns the files that the member reads through the disk. */
    public List<Path> filesInUse() throws IOException {
        return DirectoryListing.of(directory).files();
    }

    /** See {@link DataCheck#foreignFiles}. */
    public Optional<String> foreignFiles(Readers readers, V2Stores trees, boolean running) throws IOException {
        return new DataCheck(directory, readers.logs(), null, readers.snapshots(), readers.images(), trees)
                .foreignFiles(running);
    }

    /** Returns whether a snapshot has a v2 tree. One that came from etcd 3.8 has none. */
    public static boolean hasTree(StoredSnapshot snapshot) throws IOException {
        return !StoredMembership.lacksTree(snapshot.data());
    }

    /** Applies the v2 requests for keys, users and roles among the entries, as the member did. */
    public void replay(V2Store tree, List<Entry> entries) throws IOException {
        migrations.replay(tree, entries);
    }

    /** The newest snapshot that the WAL has a record of. */
    public Optional<StoredSnapshot> newestSnapshot(Readers readers) throws IOException {
        return planner(readers).newestSnapshot();
    }

    /**
     * Decides which copy of the data is current, as at the member's start. Refuses a directory whose backend on disk is to be
     * replaced: only the member does that.
     *
     * @param withLog see {@link StoragePlanner#planOffline}
     */
    public CurrentCopy currentCopy(Readers readers, boolean withLog) throws IOException, OfflineException {
        // Refuses the directory of a newer release.
        state.read();
        StoragePlan plan;
        try {
            plan = planner(readers).planOffline(withLog);
        } catch (BootException e) {
            throw new OfflineException(String.valueOf(e.getMessage()), e);
        }
        if (plan.source() == Source.ETCD_DATABASE) {
            throw new OfflineException(plan.file() + " has not been imported yet; nothing was changed. Start the member"
                    + " once to import it, or, to stay with etcd, delete " + directory.backend());
        }
        if (plan.source() == Source.RECEIVED_SNAPSHOT
                || (plan.source() != Source.BACKEND && readers.backend().durable(directory.snap()))) {
            throw new OfflineException(plan.reason() + ": start the member once to rebuild it from " + plan.file()
                    + "; nothing was changed");
        }
        return new CurrentCopy(plan.store(), plan.source() == Source.CHECKPOINT ? plan.file() : null, plan.start());
    }

    private StoragePlanner planner(Readers readers) {
        return new StoragePlanner(
                directory, disk, readers.logs(), readers.snapshots(), readers.images(), readers.backend());
    }
}
