package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.lock.Hold;
import dev.quoin.rpc.etcdserverpb.Compare;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A held lock, or the leadership of an election. It lasts until it is released, its lease ends or its key is deleted. Any thread
 * may release it. Thread-safe.
 */
public final class Ownership implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Client client;
    private final Lease lease;
    private final Hold hold;

    Ownership(Client client, Lease lease, Hold hold) {
        this.client = client;
        this.lease = lease;
        this.hold = hold;
    }

    Ownership(Client client, Hold hold) {
        this(client, new Lease(hold.lease, hold.store.connection), hold);
    }

    /** Returns the key that represents this owner in the lock or election. */
    public ByteString key() {
        return hold.key;
    }

    /** Returns the lease that the owner's key is attached to. */
    public Lease lease() {
        return lease;
    }

    /** Returns the create revision of the key. Every later owner has a larger one. */
    public long fencingToken() {
        return hold.createRevision;
    }

    /** Returns a comparison that holds only while this owner holds the key. Add it to each transaction that needs the lock. */
    public Compare fence() {
        return Txns.createdAt(key(), fencingToken());
    }

    /**
     * Returns whether the ownership lasts, as far as this client knows. It turns false before the server can expire the lease,
     * but only after somebody else has deleted the key or revoked the lease.
     */
    public boolean isHeld() {
        return hold.isHeld();
    }

    /**
     * Calls a listener once if the ownership is lost, or has been, and never after a release. The listener runs on a thread of
     * the client's own, so it is called even while the client's executor is busy. What it throws goes to that thread's handler
     * for uncaught exceptions.
     *
     * @param listener receives the reason: {@code NOT_FOUND} if the key or the lease is gone, {@code DEADLINE_EXCEEDED} if the
     *     lease could not be renewed in time, {@code CANCELLED} if the lease or the client was closed, or {@code ABORTED} if a
     *     restore has brought back an earlier owner or changed the cluster's ID
     */
    public void onLost(Consumer<Status> listener) {
        requireNonNull(listener);
        Calls.onDone(hold.ended, (released, lost) -> {
            if (lost != null) {
                hold.store.transport.runBlocking(() -> listener.accept(Status.fromThrowable(lost)));
            }
        });
    }

    /**
     * Sets a key to a value under the {@linkplain #fence fence}, encoding both as UTF-8. Completes with false, and writes
     * nothing, if the owner's key is gone.
     */
    public CompletableFuture<Boolean> put(String key, String value) {
        return client.when(fence(), Txns.put(Keys.of(key), Keys.of(value), 0));
    }

    /** Replaces the value that observers of the election see. Completes with false if the ownership is lost. */
    public CompletableFuture<Boolean> proclaim(ByteString value) {
        return client.when(fence(), Txns.put(key(), value, lease.id()));
    }

    /**
     * Releases the lock or resigns the leadership. A lease that the caller has provided is not revoked. The future completes with
     * false if the ownership had already ended. That includes the case where this call succeeded, lost its response, and was
     * retried. If the future fails or is cancelled, the client still keeps trying until the key is deleted.
     */
    public CompletableFuture<Boolean> release() {
        return Calls.publish(hold.release(), hold.store.transport::dispatch);
    }

    /**
     * {@linkplain #release Releases} the ownership, and waits up to 5 seconds for the cluster to confirm that. It throws nothing,
     * even if the ownership was lost.
     */
    @Override
    public void close() {
        Calls.awaitQuietly(hold.close(), CLOSE_TIMEOUT);
    }
}
