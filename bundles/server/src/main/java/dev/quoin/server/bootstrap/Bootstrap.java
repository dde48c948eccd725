package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.BootstrapPeer;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.RebuildAdvice;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Version;
import dev.quoin.server.migration.Migrations;
import dev.quoin.server.snapshot.Checkpoints;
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
 * replayed, rebuilding the backend if it is lost.
 *
 * <p>What must hold when it returns: the store's consistent index is at or above the snapshot's index (the entries between
 * would be lost otherwise), and the log holds every entry after the snapshot.
 */
public final class Bootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private static final long LOW_SPACE_BYTES = 128L << 20;

    private final MemberOptions options;
    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final ClusterSource source;
    private final Checkpoints checkpoints;
    private final StoragePlanner planner;
    private final StoreReplacement replacement;
    private final LogRepair repair;
    private final StoredLog storedLog;
    private final StateFile stateFile;
    private final Migrations migrations;
    private final MembershipFiles files;

    /** @param closing whether to stop waiting for discovery */
    public Bootstrap(
            MemberOptions options, MemberDependencies dependencies, Checkpoints checkpoints, BooleanSupplier closing) {
        this.options = options;
        this.source = new ClusterSource(options, dependencies.discovery(), closing);
        this.directory = options.directory();
        this.dependencies = dependencies;
        this.checkpoints = checkpoints;
        this.planner = new StoragePlanner(
                directory,
                dependencies.disk(),
                dependencies.logs(),
                dependencies.snapshots(),
                dependencies.images(),
                dependencies.backend());
        this.stateFile = new StateFile(directory, dependencies.disk());
        this.migrations = new Migrations(directory, dependencies.disk(), stateFile);
        this.files = new MembershipFiles(directory, dependencies.disk());
        this.replacement = new StoreReplacement(options, dependencies, checkpoints, stateFile);
        this.repair = new LogRepair(dependencies, directory, checkpoints, stateFile);
        this.storedLog = new StoredLog(options, dependencies, source, stateFile, migrations, repair);
    }

    /** Creates the directories of a member that has no log, or throws if they hold the rest of one. */
    public void prepareEmpty() throws IOException, BootException {
        checkEmpty();
        createDirectories();
    }

    /** Throws if another process has the directory, or if a newer release has written it. */
    public void checkUsable() throws IOException {
        dependencies.logs().checkUnused(directory.wal());
        // Refuses the directory of a newer release before anything is changed.
        stateFile.read();
    }

    /**
     * Opens the directory. Takes as long as opening the store and reading the log takes.
     *
     * @param found the place of a member with {@code --members} and without data
     */
    public Booted boot(@Nullable ListedPlace found) throws IOException, BootException {
        checkUsable();
        if (!dependencies.logs().exists(directory.wal())) {
            checkEmpty();
            return found == null ? found() : takePlace(found);
        }
        files.deleteNewId();
        source.warnIfIgnored();
        releaseReservedSegment();
        createDirectories();
        migrations.run(checkpoints.indexes(), dependencies.images());
        return restart(false);
    }

    /** Opens the directory with a backend that is recreated, because the one there turned out to be damaged. */
    public Booted bootWithoutBackend() throws IOException, BootException {
        return restart(true);
    }

    /** After a crash the WAL's next segment still holds its reserved space, which the store may need before the WAL is opened. */
    private void releaseReservedSegment() throws IOException {
        if (new FreeSpace(dependencies.disk(), directory).getAsLong() < LOW_SPACE_BYTES) {
            for (String name : List.of("0.tmp", "1.tmp")) {
                dependencies.disk().delete(directory.wal().resolve(name));
            }
        }
    }

    /** Syncs the parent directories too: if a crash lost one of them, it would lose a synced log with it. */
    private void createDirectories() throws IOException {
        dependencies.disk().createDirectories(directory.snap());
        Path above = directory.root().toAbsolutePath().getParent();
        if (above != null) {
            dependencies.disk().syncDirectory(above);
        }
        dependencies.disk().syncDirectory(directory.root());
        dependencies.disk().syncDirectory(directory.root().resolve(DataDirectory.MEMBER));
    }

    private void checkEmpty() throws IOException, BootException {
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
    }

    /** Throws unless the member has the providers that its cluster has deployed. Call it before a file is written. */
    private void requireProviders(RemoteCluster cluster) throws IOException, BootException {
        if (source.lacksProviders(cluster)) {
            // They may be unable to read this file. The member then joins like one that has lost its data.
            files.deleteNewId();
            throw new ProvidersMissingException();
        }
    }

    private Booted takePlace(ListedPlace found) throws IOException, BootException {
        RemoteCluster cluster = found.cluster();
        if (!found.founds()) {
            requireProviders(cluster);
        }
        List<ClusterMember> founders = found.founds() ? cluster.members() : List.of();
        files.setFounders(founders);
        files.setForks(found.forks());
        files.setJoining(found.founds() ? List.of() : cluster.members());
        // A request that was made while the member had no data is not about the data that it gets now.
        files.deleteForceRequest();
        return begin(
                found.memberId(),
                cluster.id(),
                new InitialCluster(found.memberId(), cluster.id(), founders).peers(),
                cluster);
    }

    private Booted found() throws IOException, BootException {
        if (source.joinsByItself()) {
            createDirectories();
            RemoteCluster cluster = source.addSelf(lookup("--join joins a running cluster"));
            requireProviders(cluster);
            files.setJoining(cluster.members());
            return enter(cluster, options.advertisePeerUrls());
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
        requireProviders(cluster);
        return enter(cluster, configured.ownUrls());
    }

    private Booted enter(RemoteCluster cluster, List<String> ownUrls) throws IOException, BootException {
        ClusterMember self = cluster.members().stream()
                .filter(member -> SameUrls.same(member.peerUrls(), ownUrls))
                .findFirst()
                .orElseThrow(
                        () -> new BootException("error validating peerURLs " + cluster + ": no member has " + ownUrls));
        if (!self.clientUrls().isEmpty()) {
            // It would have forgotten its votes and the entries that it has acknowledged.
            throw new BootException(
                    "member " + MemberIds.hex(self.id()) + " has already been bootstrapped, but "
                            + directory.root() + " has no data. Give the right --data-dir. If the data is lost, replace"
                            + " --initial-cluster and its state by --join and --join-replace, or remove the member and add it again");
        }
        return begin(self.id(), cluster.id(), List.of(), cluster);
    }

    /** Creates the log before the store, because a backend without a log would be taken for a member that lost its log. */
    private Booted begin(
            long memberId, long clusterId, List<BootstrapPeer> initialPeers, @Nullable RemoteCluster joined)
            throws IOException {
        stateFile.setJoinedVersion(
                joined == null ? null : joined.version().map(Version::toString).orElse(null));
        new ForceFlag(options, files).recordStart();
        WriteAheadLog log = dependencies.logs().create(directory.wal(), InitialCluster.metadata(memberId, clusterId));
        try {
            files.deleteNewId();
            migrations.committedAtStart(0);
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
                    migrations,
                    stateFile,
                    joined,
                    null);
        } catch (IOException | RuntimeException | LinkageError e) {
            log.close();
            throw e;
        }
    }

    private ClusterLookup lookup(String why) throws BootException {
        return new ClusterLookup(ClusterLookup.transports(dependencies, why).requests());
    }

    private Booted restart(boolean damaged) throws IOException, BootException {
        StoragePlan plan;
        StoreReplacement.Built built;
        // An import may take minutes, and the offline tools know a running member by the log's lock.
        Closeable logLock = dependencies.logs().lock(directory.wal());
        try (logLock) {
            replacement.deleteUnfinished();
            do {
                plan = planner.planStart(damaged);
                built = replacement.build(plan);
            } while (built == null);
        }
        StateStore store = built.store();
        WriteAheadLog log = null;
        try {
            try (BackendSnapshot pinned = store.pin()) {
                StateChecks.checkDatabase(pinned, options, dependencies);
            }
            Booted booted = openLog(plan, store);
            log = booted.log();
            replacement.finish(plan, store, booted.snapshot().index());
            return booted.withImported(built.keyValues());
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            MvccStore keyValues = built.keyValues();
            WriteAheadLog openLog = log;
            try (store;
                    keyValues;
                    openLog) {
                throw e;
            }
        }
    }

    /**
     * Repairs a damaged log. A log has a gap where a snapshot came from the leader, so no repair helps a store that is behind
     * the newest snapshot.
     */
    private Booted openLog(StoragePlan plan, StateStore store) throws IOException, BootException {
        try {
            return openLogFrom(plan.start(), store);
        } catch (DamagedLogException e) {
            long reached = ConsistentIndex.read(store);
            if (reached < StoragePlanner.indexOf(planner.newestSnapshot())) {
                throw new BootException(
                        "cannot rebuild the backend in " + directory.snap() + ": there is no checkpoint after index "
                                + reached + ", and the log from there on has a gap or is damaged (" + e.getMessage()
                                + "); copy the missing checkpoint or the damaged file back from a backup that was made after"
                                + " the file's last write, or restore a snapshot. In a cluster, you can instead "
                                + RebuildAdvice.of(directory),
                        e);
            }
            repair.repair(e, store);
            return openLogFrom(planner.newestSnapshot(), store);
        }
    }

    private Booted openLogFrom(Optional<StoredSnapshot> start, StateStore store) throws IOException, BootException {
        boolean lacksTree = MissingTree.isMissing(start);
        Booted booted = storedLog.open(MissingTree.supplied(start, store, dependencies.v2stores()), store);
        if (lacksTree) {
            SafeCaller.closeOnFailure(booted.log(), () -> {
                MissingTree.refuseAgain(booted, dependencies.rafts());
                return booted;
            });
        }
        return booted;
    }
}
