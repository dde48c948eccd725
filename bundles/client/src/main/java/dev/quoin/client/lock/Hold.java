package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The time during which one key is the first of its queue. Thread-safe. */
public final class Hold {
    public final Store store;
    public final RenewedLease lease;
    public final ByteString key;
    public final long createRevision;

    /** Completes at the release, or exceptionally at the loss. What depends on it must not block. */
    public final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Completes after the first attempt to release. */
    final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Whether a {@link Candidacy} deletes the key once its callbacks have returned, so that a release only ends the hold. */
    volatile boolean ofCandidacy;

    /** Whether the lease serves only this hold, and ends with it. */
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

    /** Has the key deleted, however long that takes. The future has the outcome of the first attempt. */
    public CompletableFuture<Boolean> release() {
        return ofCandidacy ? CompletableFuture.completedFuture(ended.complete(null)) : deleteKey();
    }

    /** Releases without finding out whether the key was still there. One write then ends both the key and a lease of its own. */
    public CompletableFuture<Boolean> close() {
        return ownsLease && !ofCandidacy && isHeld() ? deleteKey(true) : release();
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
