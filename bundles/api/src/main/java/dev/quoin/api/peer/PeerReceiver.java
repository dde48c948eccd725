package dev.quoin.api.peer;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** What a transport tells its member. Any thread, also event loops: no method may block. */
@ConsumerType
public interface PeerReceiver {

    /**
     * A message for this member, in the order in which its sender's stream carried it.
     *
     * @return false if it was not taken because too many wait; the sender's stream goes on
     */
    boolean received(Message message);

    /**
     * Where the state goes that follows a SNAP message. Makes no file before the first write.
     *
     * @param mediaType what the sender calls the bytes, see {@link SnapshotCargo#mediaType}
     */
    SnapshotSink snapshotSink(Message message, String mediaType);

    /**
     * A SNAP message whose state is durable where {@link SnapshotSink#finish} said. It is the receiver's from now on.
     *
     * @param done receives null once Raft has taken the message, else the failure
     */
    void snapshotReceived(Message message, Path state, Consumer<@Nullable Throwable> done);

    /**
     * Keeps the data of a SNAP message that is coming in, reading it to its end. A thread that may block.
     *
     * @return what the transport hands back with the message, or else discards
     */
    default StoredBytes keepSnapshotData(InputStream data) throws IOException {
        return StoredBytes.of(data.readAllBytes());
    }

    /** As {@link #snapshotReceived(Message, Path, Consumer)}, with the snapshot's data beside the message. */
    default void snapshotReceived(Message message, StoredBytes data, Path state, Consumer<@Nullable Throwable> done) {
        Snapshot whole;
        try {
            whole = new Snapshot(Objects.requireNonNull(message.snapshot()).metadata(), data.toByteArray());
        } catch (IOException e) {
            done.accept(e);
            return;
        } finally {
            data.discard();
        }
        snapshotReceived(message.withSnapshot(whole), state, done);
    }

    /** Whether a member of this id was removed from the cluster for good. */
    boolean removed(long id);

    /** A message to a member could not be delivered. */
    void unreachable(long id);

    /**
     * Reports that a member's process has ended: its streams are down, and connections to all its URLs are refused.
     * Called repeatedly while that holds. Never called for a member that is only partitioned or slow.
     */
    void departed(long id);

    /** How the sending of a snapshot ended. */
    void snapshotSent(long id, boolean received);

    /** Another member says that this one was removed from the cluster; it must stop. */
    void removedFromCluster(long toldBy);

    /** The URLs under which a sender says it can be reached; it may not be a member yet. */
    void introduced(long id, List<String> peerUrls);
}
