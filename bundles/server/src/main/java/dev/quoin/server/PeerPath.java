package dev.quoin.server;

import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.server.RequestPath.PeerAccess;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.loop.RaftLoop;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.NoPeers;
import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.peers.Peers;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.ReceivedDatabases;
import dev.quoin.server.snapshot.SnapshotInstall;
import dev.quoin.server.snapshot.SnapshotReceiver;
import dev.quoin.server.snapshot.SnapshotSender;
import dev.quoin.server.snapshot.SnapshotTaker;
import dev.quoin.server.snapshot.SnapshotTrees;
import dev.quoin.server.snapshot.StoreFormats;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a member has to do with the others: messages, snapshots out and in, and plain requests. */
final class PeerPath implements AutoCloseable {

    private static final String MIN_CLUSTER_VERSION = "3.0.0";

    final Peers peers;
    final SnapshotSender sender;
    final SnapshotTrees trees;

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final long memberId;
    private final long clusterId;
    private final @Nullable RemoteCluster joined;
    private final AppendTraffic traffic;
    private final ReplicatedState state;
    private final ReceivedDatabases databases;
    private final SnapshotInstall install;
    private @Nullable SnapshotReceiver receiver;

    PeerPath(
            LevelSettings settings,
            MemberDependencies dependencies,
            Booted booted,
            ReplicatedState state,
            Checkpoints checkpoints,
            Peers.Removal removal) {
        this.options = settings.options();
        this.dependencies = dependencies;
        // Not all of it: its entries and its tree would stay on the heap for good.
        this.memberId = booted.memberId();
        this.clusterId = booted.clusterId();
        this.joined = booted.remote();
        this.state = state;
        traffic = new AppendTraffic(options.name(), booted.memberId(), dependencies.clock());
        peers = new Peers(booted.memberId(), state.membership(), removal, traffic);
        MemberInquiry inquiry = new MemberInquiry(
                access().requests(),
                booted.clusterId(),
                Duration.ofMillis(options.raft().electionMillis()));
        StoreFormats formats = new StoreFormats(state.membership(), inquiry);
        trees = new SnapshotTrees(options.directory(), dependencies.disk());
        sender = new SnapshotSender(
                peers.transport(), dependencies.images(), state::store, formats, trees, dependencies.executors());
        databases = new ReceivedDatabases(options.directory(), dependencies.disk(), dependencies.images());
        install = new SnapshotInstall(
                options.directory(),
                dependencies,
                settings.keyValues(),
                databases,
                trees,
                checkpoints,
                state.current(),
                state.authorizer().store());
    }

    /** What other parts need to reach members. */
    PeerAccess access() {
        PeerTransports transports = dependencies.peers();
        return new PeerAccess(peers.transport(), transports == null ? new NoPeers() : transports.requests(), traffic);
    }

    /** Connects what comes in with who takes it. Before the executors start. */
    void connect(Consensus consensus) {
        sender.connect(consensus.loop(), consensus.snapshots()::pin);
        receiver = new SnapshotReceiver(databases, trees, consensus.loop(), dependencies.executors());
        peers.connect(consensus.loop(), sender, receiver);
    }

    /** Begins to talk to the others, where there is a way to them. */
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

    /** Goes over to the state of a snapshot that the leader sent. The apply thread. */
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

    /** Whether a snapshot from the leader is being taken over. */
    boolean installing() {
        return install.underWay();
    }

    /** Ends the connections, so that nothing comes in any more. */
    void disconnect() {
        peers.close();
        sender.close();
        SnapshotReceiver open = receiver;
        if (open != null) {
            open.close();
        }
    }

    /** Closes what snapshots replaced. After the executors have ended. */
    @Override
    public void close() {
        install.close();
    }
}
