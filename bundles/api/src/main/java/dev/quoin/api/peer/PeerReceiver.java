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

/**
 * The callbacks through which a {@link PeerTransport} delivers messages and events to its member. They are called on
 * any thread, including network event loops, so only {@link #keepSnapshotData} may block.
 */
@ConsumerType
public interface PeerReceiver {

    /**
     * Receives a Raft message. The messages of one stream arrive in the order in which they were sent.
     *
     * @return false if the message was dropped, for example because too many are queued; the stream stays open
     */
    boolean received(Message message);

    /**
     * Returns a sink for the database that follows a SNAP message. The sink must not create a file before its first
     * write.
     *
     * @param mediaType the format that the sender declared; see {@link SnapshotCargo#mediaType}
     */
    SnapshotSink snapshotSink(Message message, String mediaType);

    /**
     * Receives a SNAP message after its database has been stored durably. The receiver takes ownership of the files at
     * {@code state}, which is the path that {@link SnapshotSink#finish} returned.
     *
     * @param done the callback to invoke with null once Raft has accepted the message, or otherwise with the failure
     */
    void snapshotReceived(Message message, Path state, Consumer<@Nullable Throwable> done);

    /**
     * Reads the {@link Snapshot#data} of an incoming SNAP message to its end, and stores it. This method may block. The
     * default implementation keeps the bytes on the heap.
     *
     * @return the stored bytes, which the transport either passes to {@code snapshotReceived} or discards
     */
    default StoredBytes keepSnapshotData(InputStream data) throws IOException {
        return StoredBytes.of(data.readAllBytes());
    }

    /**
     * Receives a SNAP message like {@link #snapshotReceived(Message, Path, Consumer)}, with the snapshot's data passed
     * separately. The receiver discards the data when it no longer needs it.
     */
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

    /** Returns whether the member with this ID has been permanently removed from the cluster. */
    boolean removed(long id);

    /** Reports that a message to the given member could not be delivered. */
    void unreachable(long id);

    /**
     * Reports that a member's process has ended: its streams are down, and connections to all its URLs are refused.
     * Called repeatedly while that holds. Never called for a member that is only partitioned or slow.
     */
    void departed(long id);

    /** Reports that a snapshot transfer to the given member has ended, and whether that member received it. */
    void snapshotSent(long id, boolean received);

    /** Reports that another member has rejected this member as removed from the cluster. This member must stop. */
    void removedFromCluster(long toldBy);

    /** Reports the peer URLs that a sender has announced. The sender may not be a known member yet. */
    void introduced(long id, List<String> peerUrls);
}
