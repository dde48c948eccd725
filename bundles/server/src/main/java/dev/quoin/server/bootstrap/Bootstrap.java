package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.api.raft.BootstrapPeer;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.server.snapshot.ReceivedDatabases;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a member's directory: bootstraps a cluster in an empty one, or finds the newest point from which the log can be
 * replayed, rebuilding the backend where it is lost.
 *
 * <p>What must hold when it returns: the store's consistent index is at or above the snapshot's index (the entries between
 * would be lost otherwise), and the log holds every entry after the snapshot.
 */
public final class Bootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

    private static final long EVERY_INDEX = -1;
    private final MemberOptions options;
    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final ClusterSource source;
    private final Checkpoints checkpoints;
    private final ReceivedDatabases received;
    private final FetchedDatabase fetched;
    private final EtcdDatabase etcdDatabase;
    private final StoredLog storedLog;
    private final EarlierRelease earlier;

    /** @param closing whether to stop waiting for discovery */
    public Bootstrap(
            MemberOptions options, MemberDependencies dependencies, Checkpoints checkpoints, BooleanSupplier closing) {
        this.options = options;
        this.source = new ClusterSource(options, dependencies.discovery(), closing);
        this.directory = options.directory();
        this.dependencies = dependencies;
        this.checkpoints = checkpoints;
        this.received = new ReceivedDatabases(directory, dependencies.disk(), dependencies.images());
        this.fetched = new FetchedDatabase(directory, dependencies);
        this.etcdDatabase = new EtcdDatabase(directory, dependencies);
        this.earlier = new EarlierRelease(dependencies.disk(), directory.snap());
        this.storedLog = new StoredLog(options, dependencies, source, earlier);
    }

    /** Opens the directory. Takes as long as opening the store and reading the log takes. */
    public Booted boot() throws IOException, BootException {
        dependencies.logs().checkUnused(directory.wal());
        if (!dependencies.logs().exists(directory.wal())) {
            return found();
        }
        source.warnIfIgnored();
        if (earlier.hasBackend()) {
            etcdDatabase.deleteIfEmpty();
        }
        createDirectories();
        if (!earlier.isRecorded()) {
            checkpoints.removeOutdatedDigests();
        }
        earlier.endAt(Long.MAX_VALUE);
        return restartRepaired(false);
    }

    /** Opens the directory with a backend that is recreated, because the one there turned out to be damaged. */
    public Booted bootWithoutBackend() throws IOException, BootException {
        return restartRepaired(true);
    }

    /** A damaged log is repaired where that loses nothing. */
    private Booted restartRepaired(boolean damagedBackend) throws IOException, BootException {
        try {
            return restart(damagedBackend);
        } catch (DamagedLogException damage) {
            new LogRepair(dependencies, directory, checkpoints).repair(damage);
            return restart(damagedBackend);
        }
    }

    /** A directory that a crash could take away would take with it a log that was synced. */
    private void createDirectories() throws IOException {
        dependencies.disk().createDirectories(directory.snap());
        Path above = directory.root().toAbsolutePath().getParent();
        if (above != null) {
            dependencies.disk().syncDirectory(above);
        }
        dependencies.disk().syncDirectory(directory.root());
        dependencies.disk().syncDirectory(directory.root().resolve(DataDirectory.MEMBER));
    }

    private Booted found() throws IOException, BootException {
        if (dependencies.backend().exists(directory.snap())) {
            throw new BootException("there is a backend in " + directory.snap() + " but no log in " + directory.wal()
                    + "; give the right --wal-dir, or restore a snapshot into a new --data-dir");
        }
        if (options.cluster().forceNewCluster() && dependencies.disk().exists(directory.snap())) {
            throw new BootException(
                    "--force-new-cluster found " + directory.snap() + " but no log in " + directory.wal()
                            + ", as after a backup that failed (etcd's etcdctl backup --with-v3 fails on Quoin's directory);"
                            + " make the backup again with Quoin's etcdutl, or give an empty --data-dir for an empty cluster");
        }
        if (options.initialClusterState().equals("existing")) {
            return join();
        }
        InitialCluster initial = source.initialCluster(true);
        createDirectories();
        if (initial.members().size() > 1
                && lookup("--initial-cluster names several members").bootstrapped(initial)) {
            throw new BootException("member " + MemberIds.hex(initial.memberId()) + " has already been bootstrapped");
        }
        return begin(initial.memberId(), initial.clusterId(), initial.peers(), null);
    }

    private Booted join() throws IOException, BootException {
        InitialCluster configured = source.joining();
        createDirectories();
        RemoteCluster cluster = lookup("--initial-cluster-state=existing joins a running cluster")
                .join(configured, options.requestedRelease());
        ClusterMember self = cluster.members().stream()
                .filter(member -> SameUrls.same(member.peerUrls(), configured.ownUrls()))
                .findFirst()
                .orElseThrow(() -> new BootException(
                        "error validating peerURLs " + cluster + ": no member has " + configured.ownUrls()));
        return begin(self.id(), cluster.id(), List.of(), cluster);
    }

    /** A new log, and after it a new store: a backend without a log is what a lost log looks like. */
    private Booted begin(
            long memberId, long clusterId, List<BootstrapPeer> initialPeers, @Nullable RemoteCluster joined)
            throws IOException {
        WriteAheadLog log = dependencies.logs().create(directory.wal(), InitialCluster.metadata(memberId, clusterId));
        try {
            earlier.endAt(0);
            V2Store tree = dependencies.v2stores().create();
            StateStore store = dependencies.backend().open(directory.snap());
            LOG.atInfo()
                    .addKeyValue("local-member-id", MemberIds.hex(memberId))
                    .addKeyValue("cluster-id", MemberIds.hex(clusterId))
                    .log("starting local member");
            return new Booted(
                    memberId,
                    clusterId,
                    initialPeers,
                    HardState.EMPTY,
                    SnapshotMetadata.EMPTY,
                    List.of(),
                    log,
                    store,
                    tree,
                    LogPosition.START,
                    0,
                    joined);
        } catch (IOException | RuntimeException | LinkageError e) {
            log.close();
            throw e;
        }
    }

    private ClusterLookup lookup(String why) throws BootException {
        return new ClusterLookup(ClusterLookup.transports(dependencies, why).requests());
    }

    /** An import may take minutes, and the offline tools know a running member by the log's lock. */
    private Booted restart(boolean damaged) throws IOException, BootException {
        try (Closeable logLock = dependencies.logs().lock(directory.wal())) {
            return restart(damaged, logLock);
        }
    }

    private Booted restart(boolean damaged, Closeable logLock) throws IOException, BootException {
        Optional<StoredSnapshot> newest = newestSnapshot();
        StateStore rebuiltByPeer = fetched.takeOver(indexOf(newest));
        StateStore store = rebuiltByPeer == null ? openStore() : rebuiltByPeer;
        try {
            Optional<StoredSnapshot> start = newest;
            if (rebuiltByPeer != null) {
                KeptIndex.forget(dependencies.disk(), directory.keptIndex());
                tidy(newest);
                fetched.taken(indexOf(newest), checkpoints);
                logLock.close();
                return storedLog.open(start, store);
            }
            if (damaged || mustRebuild(store, indexOf(newest))) {
                store.close();
                KeptIndex.forget(dependencies.disk(), directory.keptIndex());
                Rebuilt rebuilt = rebuildFromBest(newest);
                start = rebuilt.start();
                store = rebuilt.store();
            } else {
                etcdDatabase.setAsideUnneeded();
            }
            tidy(newest);
            logLock.close();
            return openLog(start, store, indexOf(newest));
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            store.close();
            throw e;
        }
    }

    /**
     * A log has a gap where a snapshot came from the leader. No repair of the log helps a store that is behind the newest
     * snapshot.
     */
    private Booted openLog(Optional<StoredSnapshot> start, StateStore store, long newest)
            throws IOException, BootException {
        try {
            return storedLog.open(start, store);
        } catch (DamagedLogException e) {
            long reached = ConsistentIndex.read(store);
            if (reached < newest) {
                throw new BootException(
                        "cannot rebuild the backend in " + directory.snap() + ": there is no checkpoint after index "
                                + reached
                                + ", and the log from there on has a gap or is damaged (" + e.getMessage()
                                + "); copy the"
                                + " missing checkpoint or the damaged file back from a backup, restore a snapshot, or, in a"
                                + " cluster, run etcdutl rebuild on this member",
                        e);
            }
            throw e;
        }
    }

    /** Mostly the snapshot of the newest mark is there, and not all of the log has to be read for older ones. */
    private Optional<StoredSnapshot> newestSnapshot() throws IOException {
        Optional<SnapshotMark> mark = dependencies.logs().newestMark(directory.wal());
        if (mark.isEmpty() || mark.get().index() == 0) {
            return Optional.empty();
        }
        Optional<StoredSnapshot> newest = dependencies.snapshots().newestStored(directory.snap(), List.of(mark.get()));
        return newest.isPresent()
                ? newest
                : dependencies
                        .snapshots()
                        .newestStored(directory.snap(), dependencies.logs().marks(directory.wal()));
    }

    /** The store holds what came with the newest snapshot; what came with others was never accepted. */
    private void tidy(Optional<StoredSnapshot> newest) throws IOException {
        if (newest.isPresent() && received.has(indexOf(newest))) {
            received.taken(indexOf(newest), checkpoints);
        }
        received.deleteUpTo(EVERY_INDEX);
        received.deleteUnfinished();
        checkpoints.deleteUnfinished();
    }

    private boolean mustRebuild(StateStore store, long snapshotIndex) throws IOException {
        long index = ConsistentIndex.read(store);
        boolean hasBase =
                index == 0 && (etcdDatabase.exists() || checkpoints.indexes().contains(0L));
        return hasBase || ImageImport.unfinished(store) || index < snapshotIndex;
    }

    private StateStore openStore() throws BackendException {
        try {
            return dependencies.backend().open(directory.snap());
        } catch (EngineMissingException | StoreInUseException e) {
            throw e;
        } catch (BackendException e) {
            LOG.atError()
                    .setCause(e)
                    .log("the backend cannot be opened; the member rebuilds it from its checkpoint and its log");
            dependencies.backend().discard(directory.snap());
            return dependencies.backend().open(directory.snap());
        }
    }

    /** A rebuilt store, and where the replay into it begins. */
    private record Rebuilt(Optional<StoredSnapshot> start, StateStore store) {}

    /** Each round that ends with a damaged checkpoint leaves one checkpoint less to choose from. */
    private Rebuilt rebuildFromBest(Optional<StoredSnapshot> newest) throws IOException, BootException {
        List<SnapshotMark> marks = dependencies.logs().marks(directory.wal());
        while (true) {
            Optional<StoredSnapshot> source = chooseSource(newest, marks);
            try {
                return new Rebuilt(source, rebuild(source));
            } catch (DamagedImageException e) {
                refuseIfIrreplaceable(indexOf(source), e);
                LOG.atError()
                        .setCause(e)
                        .log("a checkpoint is damaged; the member sets it aside and takes the next best");
                checkpoints.setAside(indexOf(source));
            }
        }
    }

    /** Neither a received database nor the checkpoint of index 0 can be made again from older files and the log. */
    private void refuseIfIrreplaceable(long index, DamagedImageException damage) throws BootException {
        String advice = "; in a cluster, run etcdutl rebuild on this member, and otherwise restore a snapshot";
        if (received.has(index)) {
            throw new BootException(damage.getMessage() + advice, damage);
        }
        if (index == 0) {
            throw new BootException(
                    damage.getMessage() + advice + ". If no v2 keys were migrated to v3, the log holds all data: move"
                            + " the file away and start again",
                    damage);
        }
    }

    /** Where a lost backend is rebuilt from: etcd's own database, a checkpoint, or the log alone if it holds all. */
    private Optional<StoredSnapshot> chooseSource(Optional<StoredSnapshot> newest, List<SnapshotMark> marks)
            throws IOException, BootException {
        if (received.has(indexOf(newest)) || etcdDatabase.exists()) {
            return newest;
        }
        for (long index : checkpoints.indexes()) {
            Optional<StoredSnapshot> same = dependencies
                    .snapshots()
                    .newestStored(
                            directory.snap(),
                            marks.stream().filter(mark -> mark.index() == index).toList());
            if (same.isPresent()) {
                return same;
            }
        }
        if (SnapshotMark.wholeHistory(marks)) {
            return Optional.empty();
        }
        throw new BootException(
                "the backend in " + directory.snap() + " lacks entries that the log no longer holds (up to "
                        + indexOf(newest)
                        + "), and there is no checkpoint to rebuild it from; restore the backend directory or a"
                        + " snapshot, or, in a cluster, run etcdutl rebuild on this member, or remove it and add it again with an"
                        + " empty --data-dir");
    }

    private StateStore rebuild(Optional<StoredSnapshot> source) throws IOException, BootException {
        dependencies.backend().discard(directory.snap());
        StateStore store = dependencies.backend().open(directory.snap());
        try {
            CopiedFiles files = received.files(indexOf(source));
            if (files != null) {
                return new ReceivedStore(files).inPlaceOf(store, dependencies.backend(), directory.snap());
            } else if (source.isPresent() && received.has(indexOf(source))) {
                importReceived(store, indexOf(source));
            } else if (etcdDatabase.exists()) {
                etcdDatabase.takeOver(store, indexOf(source), checkpoints);
            } else if (source.isPresent() || checkpoints.indexes().contains(0L)) {
                LOG.atWarn().addKeyValue("index", indexOf(source)).log("rebuilding the backend from a checkpoint");
                try (BackendSnapshot image = checkpoints.open(indexOf(source))) {
                    ImageImport.copy(image, store);
                }
            } else {
                LOG.warn("rebuilding the backend from the log, which reaches back to its first entry");
            }
            return store;
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            store.close();
            throw e;
        }
    }

    /** What came with the newest snapshot, of which a crash kept the store from taking it over. */
    private void importReceived(StateStore store, long index) throws IOException {
        LOG.atInfo().addKeyValue("index", index).log("importing the database that came with the newest snapshot");
        try (BackendSnapshot image = received.open(index)) {
            ImageImport.copy(image, store);
        }
        etcdDatabase.setAsideUnneeded();
    }

    private static long indexOf(Optional<StoredSnapshot> snapshot) {
        return snapshot.map(StoredSnapshot::index).orElse(0L);
    }
}
