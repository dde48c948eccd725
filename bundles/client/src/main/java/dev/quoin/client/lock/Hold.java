package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One client's ownership of a lock or a leadership. It lasts while the client's key is the first in the queue of keys. Thread-safe. */
public final class Hold {
    public final Store store;
    public final RenewedLease lease;
    public final ByteString key;
    public final long createRevision;

    /** Completes when the hold is released, or exceptionally when it is lost. Dependent actions must not block. */
    public final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Completes after the first attempt to delete the key, whatever its outcome. */
    final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Whether {@link #release} leaves the key in place, because a {@link Candidacy} deletes it once its callbacks have returned. */
    volatile boolean deletedByCandidacy;

    /** Whether the lease was granted for this hold alone, and is revoked when the hold ends. */
    volatile boolean ownsLease;

    private final Consumer<Contender.Deletion> deletions;

    Hold(Store store, RenewedLease lease, KeyValue entry, Consumer<Contender.Deletion> deletions) {
        this.store = store;
        this.lease = lease;
        this.deletions = deletions;
        key = entry.getKey();
        createRevision = entry.getCreateRevision();
    }

    public boolean isHeld() {
        return !ended.isDone() && lease.isAlive();
    }

    void lose(Status reason) {
        ended.completeExceptionally(reason.asRuntimeException());
    }

    /** Ends the hold and deletes the key, with retries until that succeeds. The future has the outcome of the first attempt. */
    public CompletableFuture<Boolean> release() {
        return deletedByCandidacy ? CompletableFuture.completedFuture(ended.complete(null)) : deleteKey();
    }

    /**
     * Releases the hold without checking whether the key still existed. If the hold owns its lease, one request revokes the lease and so
     * also deletes the key.
     */
    public CompletableFuture<Boolean> close() {
        return ownsLease && !deletedByCandidacy && isHeld() ? deleteKey(true) : release();
    }

    CompletableFuture<Boolean> deleteKey() {
        return deleteKey(false);
    }

    private CompletableFuture<Boolean> deleteKey(boolean withLease) {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        CompletableFuture<Boolean> result = outcome.whenComplete((deleted, failure) -> released.complete(null));
        ended.complete(null);
        store.transport.loop.execute(
                () -> deletions.accept(new Contender.Deletion(createRevision, withLease, outcome)));
        return result;
    }
}
