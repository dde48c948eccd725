package dev.quoin.server;

import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.NoPeers;
import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.peers.Peers;
import dev.quoin.server.peers.UnknownSenders;
import dev.quoin.server.raft.HeartbeatMonitor;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.Transport;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ReceivedDatabases;
import dev.quoin.server.snapshot.SnapshotInstall;
import dev.quoin.server.snapshot.SnapshotReceiver;
import dev.quoin.server.snapshot.SnapshotSender;
import dev.quoin.server.snapshot.SnapshotTaker;
import dev.quoin.server.snapshot.SnapshotTrees;
import dev.quoin.server.snapshot.SpareCopies;
import dev.quoin.server.snapshot.StoreFormats;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Wires the communication with other members: Raft's messages, sending and receiving snapshots, and HTTP requests. */
final class PeerPath implements AutoCloseable {

    private static final String MIN_CLUSTER_VERSION = "3.0.0";

    private final Peers peers;
    private final SnapshotSender sender;
    private final SnapshotTrees trees;
    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final long memberId;
    private final long clusterId;
    private final @Nullable RemoteCluster joined;
    private final AppendTraffic traffic;
    private final ReplicatedState state;
    private final ReceivedDatabases databases;
    private final SnapshotInstall install;
    private final Checkpoints checkpoints;
    private @Nullable SnapshotReceiver receiver;

    PeerPath(
            LevelSettings settings,
            MemberDependencies dependencies,
            Booted booted,
            ReplicatedState state,
            Checkpoints checkpoints,
            Peers.Removal removal,
            UnknownSenders.OtherCluster otherCluster)
            throws IOException {
        this.options = settings.options();
        this.dependencies = dependencies;
        // Keeping booted itself would keep its entries and its v2 tree on the heap.
        this.memberId = booted.memberId();
        this.clusterId = booted.clusterId();
        this.joined = booted.remote();
        this.state = state;
        traffic = new AppendTraffic(options.name(), booted.memberId(), dependencies.clock());

        MemberInquiry inquiry = new MemberInquiry(requests(), booted.clusterId(), options.inquiryTimeout());
        boolean wasForced = new MembershipFiles(options.directory(), dependencies.disk())
                .forks().stream()
                        .anyMatch(fork ->
                                fork.member() == memberId && !fork.leftBehind().isEmpty());
        UnknownSenders unknown = new UnknownSenders(
                memberId,
                clusterId,
                wasForced,
                booted.memberIds(dependencies.rafts()),
                state.membership(),
                inquiry,
                dependencies.clock(),
                otherCluster);
        peers = new Peers(memberId, state.membership(), removal, traffic, unknown);
        StoreFormats formats = new StoreFormats(state.membership(), inquiry);
        trees = new SnapshotTrees(options.directory(), dependencies.disk());
        sender = new SnapshotSender(
                peers.transport(),
                dependencies.images(),
                state::store,
                formats,
                trees,
                dependencies.clock(),
                dependencies.executors());
        this.checkpoints = checkpoints;
        databases = new ReceivedDatabases(options.directory(), dependencies.disk(), dependencies.images());
        install = new SnapshotInstall(
                options.directory(),
                dependencies,
                settings.keyValues(),
                databases,
                trees,
                checkpoints,
                state.current(),
                state.authorizer(),
                state.checks());
    }

    PeerTransport transport() {
        return peers.transport();
    }

    /** Returns the client for HTTP requests to other members. */
    PeerRequests requests() {
        PeerTransports transports = dependencies.peers();
        return transports == null ? new NoPeers() : transports.requests();
    }

    /** Returns the transport through which the Raft loop sends its messages. */
    Transport raftTransport() {
        return new HeartbeatMonitor(
                peers, dependencies.clock(), options.raft().heartbeatMillis(), dependencies.meters());
    }

    /** Returns the number of peers that are connected. */
    int active() {
        return peers.active();
    }

    AppendTraffic traffic() {
        return traffic;
    }

    SnapshotSender sender() {
        return sender;
    }

    SnapshotTrees trees() {
        return trees;
    }

    /**
     * Routes incoming messages and snapshots to the Raft loop. Call it before the executors start.
     *
     * @param damaged whether the store may be damaged
     */
    void connect(
            Consensus consensus, BooleanSupplier takesMessages, BooleanSupplier damaged, Consumer<Throwable> fatal) {
        SpareCopies spare = new SpareCopies(
                checkpoints,
                state::store,
                new FreeSpace(dependencies.disk(), options.directory()),
                () -> state.applied().get() >= consensus.loop().committed() && !damaged.getAsBoolean(),
                consensus.snapshots()::releaseLogSoon);
        sender.connect(consensus.loop(), consensus.snapshots()::pin);
        receiver = new SnapshotReceiver(
                databases,
                spare,
                trees,
                dependencies.v2stores(),
                state.checks(),
                consensus.loop(),
                dependencies.executors(),
                fatal);
        peers.connect(consensus.loop(), sender, receiver, takesMessages);
    }

    /** Opens the peer transport, if one is installed. */
    void open() {
        PeerTransports transports = dependencies.peers();
        if (transports != null) {
            LocalPeer local = new LocalPeer(
                    memberId,
                    clusterId,
                    state.membership().versions().own().version().toString(),
                    MIN_CLUSTER_VERSION,
                    options.advertisePeerUrls(),
                    options.raft().electionMillis(),
                    options.streams().readMillis(),
                    options.streams().writeMillis());
            peers.open(transports, local, joined == null ? List.of() : joined.members());
        }
    }

    /** Replaces the state with that of a snapshot from the leader. The apply thread. */
    void restore(Snapshot snapshot, SnapshotTaker snapshots, RaftLoop loop) throws IOException {
        List<ClusterMember> before = state.membership().members();
        install.install(snapshot);
        state.membership().recover();
        state.membership().versions().logCapabilities();
        state.membership().recoverStored(state.store());
        state.alarms().load(state.store());
        snapshots.installed(snapshot, loop);
        for (ClusterMember member : before) {
            if (state.membership().member(member.id()) == null) {
                peers.transport().removePeer(member.id());
            }
        }
        peers.putMembers();
    }

    /** Whether a snapshot from the leader is being installed. */
    boolean installing() {
        return install.underWay();
    }

    /** Why this member cannot save the snapshot that it needs, or another does not catch up by its snapshots; else the empty string. */
    String snapshotProblem() {
        SnapshotReceiver open = receiver;
        String own = open == null ? "" : open.problem();
        return own.isEmpty() ? sender.problem() : own;
    }

    /** Closes the connections, so that no further message or snapshot arrives. */
    void disconnect() {
        peers.close();
        sender.close();
        SnapshotReceiver open = receiver;
        if (open != null) {
            open.close();
        }
    }

    /** Closes the stores that snapshots have replaced. Call it after the executors have stopped. */
    @Override
    public void close() {
        install.close();
    }
}
