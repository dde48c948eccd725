package dev.quoin.server;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Member;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.RequestPath.PeerAccess;
import dev.quoin.server.apply.AuthApplier;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.RequestApplier;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.background.ClusterVersions;
import dev.quoin.server.background.LogRefill;
import dev.quoin.server.background.MemberPublisher;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.FetchedDatabase;
import dev.quoin.server.bootstrap.KeptIndex;
import dev.quoin.server.bootstrap.LostEntriesMarker;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.http.Versions;
import dev.quoin.server.loop.RaftLoop;
import dev.quoin.server.loop.TickAdvance;
import dev.quoin.server.membership.ClusterMeters;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MemberVersions;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A member that runs: everything between an opened directory and the requests, put together and taken apart again.
 *
 * <p>The order of closing is the order of the work: refuse, end the timers, answer what waits, end the executors, close the
 * state. Each part is closed while what it needs still works.
 */
final class EtcdServer implements AutoCloseable {

    private static final long LOOK_MILLIS = 1_000;

    final CompatibilityLevel level;
    final Headers headers;
    final ReplicatedState state;
    final Consensus consensus;
    final PeerPath peers;
    final RequestPath requests;

    private final MemberOptions options;
    private final MemberEvents events;
    private final EntryApplier applier;
    private final BackgroundTasks background;
    private final FetchedDatabase fetched;
    private final MemberEvents.Observer observer;
    private final Quota quota;
    private final ClusterMeters clusterMeters;
    private final ActiveBackend backend;
    final LogRefill refill;
    private volatile boolean closed;

    EtcdServer(
            MemberOptions options,
            MemberDependencies parts,
            Booted booted,
            EtcdRelease release,
            Checkpoints checkpoints,
            MemberEvents.Observer observer)
            throws IOException {
        this.level = release.level();
        LevelSettings settings = new LevelSettings(options, level);
        this.options = options;
        this.backend = parts.backend();
        this.state = ReplicatedState.open(booted, parts, settings.keyValues(), options.auth());
        state.membership().versions().setOwn(release);
        RemoteCluster joined = booted.remote();
        if (joined != null) {
            state.membership().joins(joined.members());
            joined.version().ifPresent(state.membership().versions()::joins);
        }
        this.peers = new PeerPath(settings, parts, booted, state, checkpoints, this::removedFromCluster);
        this.consensus = Consensus.open(settings, parts, booted, state, checkpoints, peers, observer::fatal);
        peers.connect(consensus);
        this.headers = new Headers(booted.clusterId(), booted.memberId(), consensus.loop()::term);
        HeapLimit heapLimit = state.heapLimit();
        heapLimit.observe(parts.meters());
        this.quota = new Quota(
                options.storage().quotaBytes(),
                () -> state.membership().appliesFrom(CompatibilityLevel.V3_5),
                () -> state.store().sizeOnDisk(),
                heapLimit);
        SlowRequests slow =
                new SlowRequests(parts.clock(), parts.meters(), options.limits().warningApplyMillis());
        TxnApplier txns = new TxnApplier(
                state::keyValues, headers, () -> state.membership().appliesFrom(CompatibilityLevel.V3_7));
        PeerAccess access = peers.access();
        this.requests =
                new RequestPath(options, level, parts, state, consensus.loop(), headers, txns, quota, slow, access);
        MemberPublisher publication =
                new MemberPublisher(options, headers, state.membership(), requests.proposals, requests.entries);
        ClusterVersions versions = new ClusterVersions(
                booted.memberId(),
                state.membership(),
                new MemberVersions(access.requests()),
                consensus.loop(),
                publication);
        this.events = new MemberEvents(
                observer,
                publication,
                versions,
                headers,
                state,
                consensus,
                requests,
                options.raft().electionMillis(),
                parts.meters());
        this.applier = applier(
                parts,
                booted,
                new RequestApplier(state::keyValues, state.alarms(), quota, headers, txns),
                slow,
                access.transport());
        this.fetched = new FetchedDatabase(options.directory(), parts);
        this.observer = observer;
        requests.integrity.fencing.resume();
        this.refill = new LogRefill(
                new LostEntriesMarker(options.directory(), parts.disk()),
                booted.acknowledged(),
                loop(),
                requests.workers,
                parts.meters());
        this.background = new BackgroundTasks(options, parts, state, consensus, requests);
        new MemberMeters(parts.meters()).register(this, quota);
        new MemberMeters(parts.meters()).register(options.cluster().gates(), level);
        this.clusterMeters = new ClusterMeters(parts.meters(), state.membership(), booted.memberId());
    }

    /**
     * Compares the data with the other members' before it is served, where that was asked for. May take long.
     *
     * @throws BootException where another member has other data at the same revision
     */
    void checkData() throws IOException, BootException {
        if (options.cluster().initialCorruptCheck() && !requests.integrity.corruption.agrees()) {
            throw new BootException("checkInitialHashKV failed: " + MemberIds.hex(headers.memberId())
                    + " found data inconsistency with peers");
        }
    }

    /** Starts the executors and the timers; the member elects itself at once where nobody else could be elected. */
    void start() {
        state.membership().versions().logCapabilities();
        peers.open();
        consensus.loop().start(applier, events);
        consensus.campaignIfAlone();
        if (options.raft().initialElectionTickAdvance()) {
            int ticks = options.raft().electionTicks();
            requests.ticker.now(new TickAdvance(peers.peers::active, loop(), requests.ticker, ticks));
        }
        background.start(events::monitorVersion);
        if (options.cluster().downgradeCheckMillis() > 0) {
            requests.ticker.every(options.cluster().downgradeCheckMillis(), events::monitorDowngrade);
        }
        requests.ticker.every(LOOK_MILLIS, this::lookForDatabase);
        requests.ticker.every(LOOK_MILLIS, clusterMeters);
        requests.ticker.every(LogRefill.INTERVAL_MILLIS, refill);
    }

    /** Takes the settings that may change while the member runs; any thread, before {@link #close()}. */
    void adjust(MemberOptions changed) {
        quota.configure(changed.storage().quotaBytes());
        background.compact(changed.compaction());
    }

    /**
     * Hands leadership over to another member, if this one leads and another is there.
     *
     * @param done run when that is over, however it ended; any thread
     */
    void transferLeadership(Runnable done) {
        requests.transfers.away(done);
    }

    /** How long a leadership transfer can take: Raft gives it up after one election time-out, and the new leader has to be heard of. */
    long transferMillisMax() {
        return 2 * options.raft().electionMillis();
    }

    /** Whether clients may be served. */
    boolean ready() {
        return events.ready();
    }

    boolean closed() {
        return closed;
    }

    /** What keeps it from being ready; the empty string once it is. */
    String waitingFor() {
        if (ready()) {
            return "";
        }
        long applied = state.applied().get();
        long committed = loop().committed();
        if (applied < committed) {
            return "applying the log, at entry " + applied + " of " + committed;
        }
        return loop().leader() == 0 ? Member.WAITING_FOR_LEADER : "catching up with the leader";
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

    RaftLoop loop() {
        return consensus.loop();
    }

    @Override
    public void close() {
        close(null, false);
    }

    /**
     * Closes it.
     *
     * @param next keeps the key index for the member that the same process may open after this one; null where none follows
     * @param leavesOpen whether that one finds the log and the backend open
     */
    void close(@Nullable KeptIndex next, boolean leavesOpen) {
        closed = true;
        requests.refuse();
        background.close();
        requests.stop();
        peers.disconnect();
        if (next != null) {
            loop().betweenApplies(() -> next.keep(state.store(), state.keyValues()));
        }
        boolean rests = consensus.closeExecutors(leavesOpen);
        requests.close();
        consensus.snapshots().close();
        peers.close();
        if (leavesOpen && rests) {
            state.close(store -> backend.leaveOpen(store, options.directory().snap()));
        } else {
            state.close();
        }
    }

    /** One that another member's database was put beside takes it over at its next opening. */
    private void lookForDatabase() {
        if (fetched.waits()) {
            observer.restartRequired();
        }
    }

    private void removedFromCluster(long toldBy) {
        events.removed();
    }

    private EntryApplier applier(
            MemberDependencies parts,
            Booted booted,
            RequestApplier requestApplier,
            SlowRequests slow,
            PeerTransport transport)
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
                booted.earlierReleaseUntil(),
                new EntryApplier.PeerSide(
                        booted.memberId(), transport, options.cluster().maxLearners()),
                snapshot -> {
                    peers.restore(snapshot, consensus.snapshots(), consensus.loop());
                    requests.integrity.scrub.again();
                });
        return new EntryApplier(
                applied, parts.rafts(), loop()::applyConfChange, requestApplier, requests.proposals, events, slow);
    }
}
