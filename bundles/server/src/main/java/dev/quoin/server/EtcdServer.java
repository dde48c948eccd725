package dev.quoin.server;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.env.Disk;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Member;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.apply.AuthApplier;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.ReplayedHistory;
import dev.quoin.server.apply.RequestApplier;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.IndexSaver;
import dev.quoin.server.bootstrap.KeptIndex;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.bootstrap.Takeover;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.http.Versions;
import dev.quoin.server.integrity.Integrity;
import dev.quoin.server.integrity.LogRefill;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.ClusterMeters;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.raft.Applier;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.TickAdvance;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member: builds its parts from an opened data directory, starts them and closes them.
 *
 * <p>Closing refuses new requests, stops the timers, fails waiting requests, stops the executors and closes the state, in this
 * order, so that each part is closed while the parts that it needs still work.
 */
final class EtcdServer implements AutoCloseable {

    private static final long LOOK_MILLIS = 1_000;
    private static final long PURGE_MILLIS = 30_000;

    private final CompatibilityLevel level;
    private final Headers headers;
    private final ReplicatedState state;
    private final Consensus consensus;
    private final PeerPath peers;
    private final Services services;
    private final Integrity integrity;

    private final MemberOptions options;
    private final MemberEvents events;
    private final Applier applier;
    private final Disk disk;
    private final MemberEvents.Observer observer;
    private final Quota quota;
    private final ClusterMeters clusterMeters;
    private final ActiveBackend backend;
    private final LogRefill refill;
    private final Takeover takeover;
    private final @Nullable IndexSaver indexSaver;
    private volatile boolean closed;

    EtcdServer(
            MemberOptions options,
            MemberDependencies dependencies,
            Booted booted,
            EtcdRelease release,
            StateChecks checks,
            Checkpoints checkpoints,
            MemberEvents.Observer observer)
            throws IOException {
        this.options = options;
        this.observer = observer;
        level = release.level();
        backend = dependencies.backend();
        takeover = new Takeover(options.directory(), dependencies, checkpoints, booted.snapshot());

        LevelSettings settings = new LevelSettings(options, level);
        state = ReplicatedState.open(booted, dependencies, settings.keyValues(), options, checks);
        state.identify(release, booted.remote());
        peers = new PeerPath(
                settings, dependencies, booted, state, checkpoints, this::toldOfRemoval, this::heardOtherCluster);
        consensus = Consensus.open(settings, dependencies, booted, state, checkpoints, peers, observer::fatal);
        peers.connect(consensus, this::takesMessages, () -> integrity().suspect(), observer::fatal);

        headers = new Headers(booted.clusterId(), booted.memberId(), loop()::term);
        quota = state.quota(options, () -> services().kv().reusesFreedSpace(), dependencies.meters());
        SlowRequests slow = new SlowRequests(
                dependencies.clock(), dependencies.meters(), options.limits().warningApplyMillis());
        TxnApplier txns = new TxnApplier(
                state::keyValues, headers, () -> state.membership().appliesFrom(CompatibilityLevel.V3_7));
        MemberContext context = state.context(options, level, dependencies, headers, quota, loop(), peers);
        services =
                new Services(context, state, txns, slow, peers.traffic(), booted, new MembershipEvents(this, observer));
        peers.sender().afterReceipt(services.auth()::snapshotSent);

        RequestPipeline pipeline = services.pipeline();
        Integrity.State checked = new Integrity.State(
                state::store, state::keyValues, state.membership(), state.hashes(), booted.stateFile());
        Integrity.Paths paths = new Integrity.Paths(
                loop(),
                pipeline.proposals(),
                pipeline.reads(),
                pipeline.workers(),
                peers.requests(),
                pipeline.conditions());
        Integrity.Service service =
                new Integrity.Service(() -> ready() && apart().isEmpty(), this::fence, this::standApart);
        integrity = new Integrity(options, level, dependencies, checked, headers, paths, service);
        RequestApplier requests = new RequestApplier(state::keyValues, state.alarms(), quota, headers, txns);
        ReplayedHistory history = new ReplayedHistory(state::store, quota, pipeline.workers()::maintain);
        Runnable caughtUp = () -> history.caughtUp(requests.lastCompaction());
        events = new MemberEvents(observer, headers, state, consensus, services, caughtUp, dependencies.meters());
        applier = booted.migrations()
                .replayAfter(
                        booted.snapshot().index(),
                        applier(dependencies, booted, requests, slow),
                        state::tree,
                        () -> state.membership().versions().requestSnapshot());
        disk = dependencies.disk();
        integrity.resume();
        if (booted.imported() != null) {
            integrity.scanSoon();
        }
        consensus.snapshots().replaceLinkedCheckpoint(loop());
        pipeline.noSpace().keepIn(booted.stateFile(), pipeline.workers());
        refill = new LogRefill(
                booted.stateFile(), booted.acknowledged(), loop(), pipeline.workers(), dependencies.meters());
        indexSaver = dependencies.keyValues() instanceof KeptIndex kept ? indexSaver(kept, dependencies) : null;

        new MemberMeters(dependencies.meters()).register(this, quota);
        new MemberMeters(dependencies.meters()).register(options.cluster().gates(), level);
        clusterMeters = new ClusterMeters(dependencies.meters(), state.membership(), booted.memberId());
    }

    /**
     * Checks that no other process runs as this member, and compares the data with the other members' if that is enabled. May take long.
     *
     * @throws BootException if another member has other data at the same revision
     */
    void checkData() throws IOException, BootException {
        services.automatic().checkStart();
        if (options.cluster().initialCorruptCheck() && !integrity.agreesWithPeers()) {
            throw new BootException("checkInitialHashKV failed: " + MemberIds.hex(headers.memberId())
                    + " found data inconsistency with peers");
        }
    }

    /** Starts the executors and the timers; the member elects itself at once if it is the only voter. */
    void start() {
        try {
            takeover.complete(state.store(), state.tree());
        } catch (IOException e) {
            events.fatal("cannot complete the takeover of etcd's directory", e);
            return;
        }
        state.membership().versions().logCapabilities();
        // This begins the switch to a changed --storage-backend, which a start that is refused must not do.
        state.current().checkpointBy(new StoreOwner(consensus, Objects.requireNonNull(quota.heapLimit())));
        if (apart().isEmpty()) {
            peers.open();
        }
        consensus.loop().start(services.maintenance().recordApplyTimes(applier), events);
        consensus.campaignIfAlone();
        Timer timer = services.pipeline().timer();
        if (options.raft().initialElectionTickAdvance()) {
            int ticks = options.raft().electionTicks();
            timer.now(new TickAdvance(peers::active, loop(), timer, ticks));
        }
        services.pipeline().scheduleEssential("raft ticks", options.raft().heartbeatMillis(), loop()::tick);
        services.start(events::ready);
        timer.every(PURGE_MILLIS, consensus.snapshots()::purgeSoon);
        integrity.start(timer);
        timer.every(LOOK_MILLIS, this::checkStore);
        timer.every(LOOK_MILLIS, this::lookForDatabase);
        timer.every(LOOK_MILLIS, clusterMeters);
        timer.every(LogRefill.INTERVAL_MILLIS, refill);
        if (indexSaver != null) {
            timer.every(IndexSaver.INTERVAL_MILLIS, indexSaver);
        }
    }

    /** Takes the settings that may change while the member runs; any thread, before {@link #close()}. */
    void adjust(MemberOptions changed) {
        quota.configure(changed.storage().quotaBytes());
        services.kv().scheduleCompaction(changed.compaction());
    }

    /**
     * Hands leadership over to another member, if this one leads and another is there.
     *
     * @param done run when the transfer has succeeded or failed; any thread
     */
    void transferLeadership(Runnable done) {
        services.cluster().transfers().away(done);
    }

    /**
     * How long a leadership transfer can take: Raft aborts it after one election time-out, and the new leader needs time to
     * make contact.
     */
    long transferMillisMax() {
        return 2 * options.raft().electionMillis();
    }

    long requestTimeoutMillis() {
        return options.requestTimeoutMillis();
    }

    /** Whether the member has caught up. It then serves clients unless it is {@link #apart}. */
    boolean ready() {
        return services.automatic().hasDecided();
    }

    /** Why the member is apart from its cluster, or the empty string. */
    String apart() {
        return services.automatic().apart();
    }

    /** Whether the member takes calls. One that is apart may never catch up, and answers for its own data once it has replayed that. */
    boolean answers() {
        return ready() || (!apart().isEmpty() && state.applied().get() >= loop().committed());
    }

    boolean closed() {
        return closed;
    }

    /** What the member waits for; empty once it is ready. */
    Optional<Problem> waitingFor() {
        if (answers()) {
            return Optional.empty();
        } else if (events.ready()) {
            return Optional.of(Code.STARTING.with("asking the listed members that its cluster lacks"));
        } else if (loop().leader() != 0 && services.cluster().awaitsRevision()) {
            return Optional.of(Code.STARTING.with("agreeing with the other restored members on the new revision"));
        }
        long applied = state.applied().get();
        long committed = loop().committed();
        if (applied < committed) {
            return Optional.of(Code.STARTING.with("applying the log, at entry " + applied + " of " + committed));
        }
        return Optional.of(
                loop().leader() == 0
                        ? Code.NO_LEADER.with(Member.WAITING_FOR_LEADER)
                        : Code.STARTING.with("catching up with the leader"));
    }

    Versions versions() {
        VersionState versions = state.membership().versions();
        return new Versions(
                versions.own().version().toString(),
                versions.clusterVersion(),
                level.atLeast(CompatibilityLevel.V3_6) ? versions.storageVersion() : "");
    }

    /** A response header at the current revision. */
    ResponseHeader header() {
        return headers.at(state.keyValues().revision());
    }

    CompatibilityLevel level() {
        return level;
    }

    Headers headers() {
        return headers;
    }

    ReplicatedState state() {
        return state;
    }

    Consensus consensus() {
        return consensus;
    }

    PeerPath peers() {
        return peers;
    }

    Services services() {
        return services;
    }

    Integrity integrity() {
        return integrity;
    }

    DataDirectory directory() {
        return options.directory();
    }

    Disk disk() {
        return disk;
    }

    /** See {@link IndexSaver#saveAnew}. */
    void saveIndexAnew() throws IOException {
        if (indexSaver != null) {
            indexSaver.saveAnew();
        }
    }

    LogRefill refill() {
        return refill;
    }

    RaftLoop loop() {
        return consensus.loop();
    }

    @Override
    public void close() {
        close(NextMember.NONE);
    }

    void close(NextMember next) {
        boolean leavesOpen = next == NextMember.AT_ONCE;
        closed = true;
        services.stop();
        peers.disconnect();
        if (indexSaver != null) {
            indexSaver.stop(next != NextMember.NONE);
        }
        boolean rests = consensus.closeExecutors(leavesOpen);
        services.close();
        consensus.snapshots().close();
        peers.close();
        if (rests) {
            // Meters refer to this index until the next member has built its own.
            quota.makeRoomForAnotherIndex();
        }
        if (leavesOpen && rests) {
            state.close(store -> backend.leaveOpen(store, options.directory().snap()));
        } else {
            state.close();
        }
    }

    /** Requests a restart if {@code etcdutl rebuild} has fetched a database, which is imported only at a start. */
    private void lookForDatabase() {
        if (disk.exists(options.directory().fetchedDatabase())) {
            observer.restartRequired();
        }
    }

    /** After a failure, the next write would stop the member too, but an idle member would stay ready until then. */
    private void checkStore() {
        BackendException failure = state.store().failure();
        if (failure != null) {
            events.fatal("the storage engine has failed", failure);
        } else if (ready()) {
            services.kv().tend();
            consensus.snapshots().resumeCut(loop());
        }
    }

    void removed() {
        events.removed();
    }

    private void fence() {
        consensus.fence();
        services.fence();
    }

    /** Closes the connections too, so that the others do not count on this member's vote. */
    private void standApart(String reason) {
        services.automatic().standApart(reason);
        peers.transport().close();
    }

    private void heardOtherCluster(ClusterMember sender, boolean leads, String what) {
        services.automatic().heardOtherCluster(sender, leads, what);
    }

    private boolean takesMessages() {
        return services.automatic().takesMessages();
    }

    private void toldOfRemoval(long sender) {
        services.automatic().toldOfRemoval(sender);
    }

    private IndexSaver indexSaver(KeptIndex kept, MemberDependencies dependencies) {
        if (kept.unverified()) {
            integrity.scanSoon();
        }
        var threads = new IndexSaver.Threads(
                loop()::betweenApplies, services.pipeline().workers()::maintain);
        return new IndexSaver(kept, state.current()::get, integrity::suspect, threads, dependencies.clock());
    }

    private void reopenKeyValues(MemberDependencies dependencies) throws IOException {
        services.leases().demote();
        quota.makeRoomForAnotherIndex();
        state.reopenKeyValues(dependencies, new LevelSettings(options, level));
    }

    private EntryApplier applier(
            MemberDependencies dependencies, Booted booted, RequestApplier requestApplier, SlowRequests slow)
            throws IOException {
        requestApplier.authorizeWith(new AuthApplier(state.authorizer(), this::header));
        EntryApplier.State applied = new EntryApplier.State(
                state::store,
                state::tree,
                state.membership(),
                ConsistentIndex.load(state.store(), level.atLeast(CompatibilityLevel.V3_5)),
                state.applied(),
                state.hashes(),
                booted.snapshot().confState(),
                new EntryApplier.PeerSide(
                        booted.memberId(), peers.transport(), options.cluster().maxLearners()),
                snapshot -> {
                    quota.makeRoomForAnotherIndex();
                    peers.restore(snapshot, consensus.snapshots(), consensus.loop());
                    integrity.scanSoon();
                },
                () -> reopenKeyValues(dependencies));
        return new EntryApplier(
                applied,
                dependencies.rafts(),
                loop()::applyConfChange,
                requestApplier,
                services.pipeline().proposals(),
                events,
                slow);
    }
}
