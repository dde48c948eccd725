package dev.quoin.api.peer;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sends Raft messages to other members with etcd's rafthttp protocol. Unless a method says otherwise, any thread may
 * call it and it does not block.
 *
 * <p>A message that cannot be sent immediately is dropped, and {@link PeerReceiver#unreachable} is called. Raft
 * retransmits as needed.
 */
@ConsumerType
public interface PeerTransport extends AutoCloseable {

    /**
     * Sends each message to its recipient, in order for each recipient. Messages to ID 0, to this member and to unknown
     * members are dropped. SNAP messages must be sent with {@link #sendSnapshot} instead. The Raft thread calls this
     * method, which never throws.
     */
    void send(List<Message> messages);

    /**
     * Starts sending a SNAP message and its database. When the transfer ends, the transport closes {@code cargo} and
     * calls {@link PeerReceiver#snapshotSent}. Only one transfer to each member runs at a time; a second one is
     * reported as not received.
     */
    void sendSnapshot(Message message, SnapshotCargo cargo);

    /**
     * Sends a snapshot like {@link #sendSnapshot(Message, SnapshotCargo)}, with the snapshot's data passed separately
     * from the message. The data is not read after {@code cargo} is closed. This method may block.
     *
     * @throws IOException if the transfer could not start; the caller must then close {@code cargo}
     */
    default void sendSnapshot(Message message, StoredBytes data, SnapshotCargo cargo) throws IOException {
        Snapshot snapshot = Objects.requireNonNull(message.snapshot());
        sendSnapshot(message.withSnapshot(new Snapshot(snapshot.metadata(), data.toByteArray())), cargo);
    }

    /** Adds a member and starts connecting to it, or updates the URLs of a known member. */
    void putPeer(long id, List<String> peerUrls);

    /**
     * Records the URLs of a sender that is not yet a known member, so that it can be answered. Messages to it are sent
     * as individual HTTP requests, not over a stream.
     */
    void putRemote(long id, List<String> peerUrls);

    /** Removes a member from the transport, and closes the connections to it. */
    void removePeer(long id);

    /** Removes all members from the transport, and closes the connections to them. */
    void removeAllPeers();

    /**
     * Returns the {@link dev.quoin.api.env.Clock#nanos} at which a member became reachable, or 0 if it is unreachable
     * or unknown.
     */
    long activeSince(long id);

    /** Returns whether a peer has a connection open to this member's peer URL. A peer can be active without one. */
    default boolean isReachedBy(long id) {
        return activeSince(id) != 0;
    }

    /** Closes all connections, and blocks for at most 2 seconds. Further calls do nothing. */
    @Override
    void close();
}
