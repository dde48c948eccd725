package dev.quoin.api.peer;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Carries messages to other members as rafthttp does. Any thread, unless a method says otherwise; no method blocks.
 *
 * <p>A message that cannot leave at once is dropped, and its destination is reported to the {@link PeerReceiver} as
 * unreachable; Raft resends what is needed.
 */
@ProviderType
public interface PeerTransport extends AutoCloseable {

    /**
     * Sends messages, each to the member it names, in order for each member. Messages to ID 0, to this member and to
     * unknown members are dropped. Never called with a SNAP: see {@link #sendSnapshot}. Raft's thread; never throws.
     */
    void send(List<Message> messages);

    /**
     * Sends a SNAP message and the database that belongs to it. {@link PeerReceiver#snapshotSent} tells how it ended, and
     * {@code cargo} is closed then. At most one snapshot is under way to a member; another ends as not received.
     */
    void sendSnapshot(Message message, SnapshotCargo cargo);

    /**
     * As {@link #sendSnapshot(Message, SnapshotCargo)}, with the snapshot's data beside the message instead of in it. The data
     * is not read after {@code cargo} is closed. A thread that may block.
     *
     * @throws IOException if nothing was sent and {@code cargo} is still the caller's
     */
    default void sendSnapshot(Message message, StoredBytes data, SnapshotCargo cargo) throws IOException {
        Snapshot snapshot = Objects.requireNonNull(message.snapshot());
        sendSnapshot(message.withSnapshot(new Snapshot(snapshot.metadata(), data.toByteArray())), cargo);
    }

    /** Begins to talk to a member; with a member that is known already its URLs change. */
    void putPeer(long id, List<String> peerUrls);

    /** Remembers where answers to a sender that is not yet a known member go: by single requests only. */
    void putRemote(long id, List<String> peerUrls);

    /** Stops talking to a member; what it sends from now on is refused as from one that was removed. */
    void removePeer(long id);

    /** Stops talking to all members. */
    void removeAllPeers();

    /**
     * Since when a member is reachable, in nanoseconds of the monotonic clock of {@code dev.quoin.api.env.Clock}; 0 while it
     * is not.
     */
    long activeSince(long id);

    /** Ends all connections; a second call does nothing. Bounded: 2 s. */
    @Override
    void close();
}
