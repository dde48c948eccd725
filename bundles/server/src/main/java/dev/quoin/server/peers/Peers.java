package dev.quoin.server.peers;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.Transport;
import dev.quoin.server.snapshot.SnapshotReceiver;
import dev.quoin.server.snapshot.SnapshotSender;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects Raft to the {@link PeerTransport}. Outgoing snapshots go to the {@link SnapshotSender}, and incoming ones to
 * the {@link SnapshotReceiver}. All other messages pass directly between the transport and the {@link RaftLoop}.
 */
public final class Peers implements PeerReceiver, Transport, AutoCloseable {

    /** Learns that this member was removed from its cluster. */
    public interface Removal {

        /** Another member has refused this one as removed. Any thread. */
        void removedFromCluster(long toldBy);
    }

    private final long self;
    private final Membership membership;
    private final Removal removal;
    private final AppendTraffic traffic;
    private final UnknownSenders unknown;
    private final DeferredTransport transport = new DeferredTransport();
    private BooleanSupplier takesMessages = () -> false;
    private @Nullable RaftLoop loop;
    private @Nullable SnapshotSender sender;
    private @Nullable SnapshotReceiver receiver;

    public Peers(long self, Membership membership, Removal removal, AppendTraffic traffic, UnknownSenders unknown) {
        this.unknown = unknown;
        this.self = self;
        this.membership = membership;
        this.removal = removal;
        this.traffic = traffic;
    }

    /** Sets the handlers of messages and snapshots, which get none while {@code open} is false. Called once, before {@link #open}. */
    public void connect(
            RaftLoop raftLoop, SnapshotSender snapshotSender, SnapshotReceiver snapshotReceiver, BooleanSupplier open) {
        takesMessages = open;
        loop = raftLoop;
        sender = snapshotSender;
        receiver = snapshotReceiver;
    }

    /** The transport. It reaches no member before {@link #open}. */
    public PeerTransport transport() {
        return transport;
    }

    /** Opens the transport, and adds the known members to it. */
    public void open(PeerTransports transports, LocalPeer local, Collection<ClusterMember> joined) {
        PeerTransport opened = transports.open(local, this);
        transport.open(opened);
        // A joining member has fetched the member list, which its own log does not have yet.
        joined.stream()
                .filter(member -> member.id() != self && !removed(member.id()))
                .forEach(member -> opened.putPeer(member.id(), member.peerUrls()));
        putMembers();
    }

    /** Adds the present members to the transport, or updates their URLs. */
    public void putMembers() {
        for (ClusterMember member : membership.members()) {
            if (member.id() != self) {
                transport.putPeer(member.id(), member.peerUrls());
            }
        }
    }

    /** How many other members can be reached. */
    public int active() {
        int active = 0;
        for (ClusterMember member : membership.members()) {
            if (member.id() != self && transport.activeSince(member.id()) != 0) {
                active++;
            }
        }
        return active;
    }

    @Override
    public boolean reachesAnybody() {
        return active() > 0;
    }

    @Override
    public void send(List<Message> messages) {
        boolean snapshots = false;
        for (int i = 0; i < messages.size(); i++) {
            traffic.sent(messages.get(i));
            snapshots |= messages.get(i).type() == MessageType.SNAP;
        }
        if (!snapshots) {
            transport.send(messages);
            return;
        }
        List<Message> others = new ArrayList<>(messages.size());
        for (Message message : messages) {
            if (message.type() == MessageType.SNAP) {
                sender().send(message);
            } else {
                others.add(message);
            }
        }
        transport.send(others);
    }

    @Override
    public boolean received(Message message) {
        traffic.received(message);
        // A SNAP message on this path has no database, and installing it would lose all keys.
        return message.type() != MessageType.SNAP
                && !removed(message.from())
                && isForThisMember(message)
                && loop().receive(message);
    }

    /** A URL can pass to another member while the sender still has it for the former one. */
    private boolean isForThisMember(Message message) {
        return message.to() == self && takesMessages.getAsBoolean() && unknown.admits(message);
    }

    @Override
    public SnapshotSink snapshotSink(Message message, String mediaType) {
        return isForThisMember(message)
                ? Objects.requireNonNull(receiver, "not connected").sink(mediaType)
                : new RefusingSink();
    }

    @Override
    public void snapshotReceived(Message message, Path state, Consumer<@Nullable Throwable> done) {
        Snapshot snapshot = message.snapshot();
        snapshotReceived(message, StoredBytes.of(snapshot == null ? new byte[0] : snapshot.data()), state, done);
    }

    @Override
    public StoredBytes keepSnapshotData(InputStream data) throws IOException {
        return Objects.requireNonNull(receiver, "not connected").keep(data);
    }

    @Override
    public void snapshotReceived(Message message, StoredBytes data, Path state, Consumer<@Nullable Throwable> done) {
        Objects.requireNonNull(receiver, "not connected").receive(message, data, state, done);
    }

    @Override
    public boolean removed(long id) {
        return membership.removed(id);
    }

    @Override
    public void unreachable(long id) {
        traffic.unreachable(id);
        loop().unreachable(id);
    }

    @Override
    public void departed(long id) {
        loop().departed(id);
    }

    @Override
    public void snapshotSent(long id, boolean received) {
        sender().ended(id, received);
        loop().snapshotSent(id, received);
    }

    @Override
    public void removedFromCluster(long toldBy) {
        removal.removedFromCluster(toldBy);
    }

    @Override
    public void introduced(long id, List<String> peerUrls) {
        if (membership.member(id) == null && !removed(id)) {
            unknown.introduced(id, peerUrls);
            transport.putRemote(id, peerUrls);
        }
    }

    @Override
    public void close() {
        transport.close();
    }

    private RaftLoop loop() {
        return Objects.requireNonNull(loop, "not connected");
    }

    private SnapshotSender sender() {
        return Objects.requireNonNull(sender, "not connected");
    }

    private static final class RefusingSink implements SnapshotSink {
        private static final String REASON = "the snapshot is for another member, or from an unknown one";

        @Override
        public void write(ByteBuffer part) throws IOException {
            throw new IOException(REASON);
        }

        @Override
        public Path finish() throws IOException {
            throw new IOException(REASON);
        }

        @Override
        public void discard() {}
    }
}
