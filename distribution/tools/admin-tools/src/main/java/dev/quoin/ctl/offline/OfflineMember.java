package dev.quoin.ctl.offline;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.server.apply.V2Operations;
import dev.quoin.server.bootstrap.StoragePlanner;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.StateFile;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory, with the providers that read and write it outside the framework.
 *
 * <p>Creating one opens nothing, and the directory need not exist. Storage engines are found by {@link ServiceLoader}: a
 * jar names its {@link BackendFactory} in {@code META-INF/services}.
 */
public final class OfflineMember {
    private static final int ENGINE_FAILURES_MAX = 100;

    private final Disk disk;
    private final Clock clock = new SystemClock();
    private final DataDirectory files;

    /** @param walDirectory null for {@code member/wal} in the data directory */
    public OfflineMember(Disk disk, Path dataDirectory, @Nullable Path walDirectory) {
        this.disk = disk;
        this.files = DataDirectory.of(dataDirectory, walDirectory == null ? "" : walDirectory.toString());
    }

    /** A directory on this machine's file system. */
    public static OfflineMember at(Path dataDirectory, @Nullable Path walDirectory) {
        return new OfflineMember(new LocalDisk(), dataDirectory, walDirectory);
    }

    /** The names that the member gives its files. */
    public DataDirectory files() {
        return files;
    }

    public Path dataDirectory() {
        return files.root();
    }

    public Path memberDirectory() {
        return files.root().resolve(DataDirectory.MEMBER);
    }

    public Path snapDirectory() {
        return files.snap();
    }

    public Path walDirectory() {
        return files.wal();
    }

    public Disk disk() {
        return disk;
    }

    /** WAL segments. */
    public WriteAheadLogs logs() {
        return new SegmentedLogs(disk, clock);
    }

    /** {@code .snap} files. */
    public SnapshotFiles snapshots() {
        return new DurableSnapshotFiles(disk, clock);
    }

    /** bbolt files. */
    public DatabaseImages images() {
        return new BboltImages(disk);
    }

    /** The v2 store, which is the payload of a {@code .snap} file. */
    public V2Stores v2Stores() {
        return new ReplicatedTrees(clock);
    }

    /** Applies the v2 requests for keys, users and roles among the entries, as the member did. */
    public void replay(V2Store tree, List<Entry> entries) throws IOException {
        V2Operations.replay(tree, entries, stateFile().read().earlierReleaseUntil());
    }

    public StateFile stateFile() {
        return new StateFile(files, disk);
    }

    /** Decides which copy of the data is current, as at the member's start. */
    public StoragePlanner planner() {
        return new StoragePlanner(files, disk, logs(), snapshots(), images(), backend());
    }

    /** The backend, on whichever installed engine the directory's marker names. */
    public ActiveBackend backend() {
        return OfflineBackend.of(disk, engines(AddedEngines.loader(files.root())));
    }

    /** Member ID and cluster ID, also while the member runs; empty if there is no readable WAL. */
    public Optional<Metadata> identity() throws IOException {
        return WalHeader.read(disk, files.wal());
    }

    /** Whether another process holds the WAL's lock. Do not call it with the WAL open: that would release the lock. */
    public boolean running() throws IOException {
        for (String segment : WalHeader.segments(disk, files.wal())) {
            try (DiskFile file = disk.open(files.wal().resolve(segment))) {
                if (!file.tryLock()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** An engine that cannot be loaded is skipped with a warning: it matters only if the directory is on it. */
    static List<BackendFactory> engines(ClassLoader loader) {
        List<BackendFactory> engines = new ArrayList<>();
        Iterator<BackendFactory> found =
                ServiceLoader.load(BackendFactory.class, loader).iterator();
        int failures = 0;
        while (failures < ENGINE_FAILURES_MAX) {
            try {
                if (!found.hasNext()) {
                    break;
                }
                engines.add(found.next());
            } catch (ServiceConfigurationError | LinkageError e) {
                failures++;
                System.err.println("warning: cannot load a storage engine: " + e.getMessage());
            }
        }
        return engines;
    }
}
