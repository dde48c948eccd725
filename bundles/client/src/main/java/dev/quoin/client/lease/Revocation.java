package dev.quoin.client.lease;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import java.util.concurrent.CompletableFuture;

/** Revokes a lease. A lease whose revocation is refused expires by itself. */
final class Revocation extends Reconciler {
    private final LeaseRevokeRequest request;
    private final boolean repeats;
    private final CompletableFuture<LeaseRevokeResponse> firstOutcome = new CompletableFuture<>();
    private final CompletableFuture<LeaseRevokeResponse> firstCall;

    private Revocation(Store store, long id, boolean repeats) {
        super(store);
        request = LeaseRevokeRequest.newBuilder().setID(id).build();
        this.repeats = repeats;
        // The first attempt passes the interceptors on the caller's thread, like any call of the application.
        firstCall = send();
    }

    static CompletableFuture<LeaseRevokeResponse> start(Store store, long id, boolean repeats) {
        Revocation revocation = new Revocation(store, id, repeats);
        revocation.start();
        return revocation.firstOutcome;
    }

    private CompletableFuture<LeaseRevokeResponse> send() {
        return store.callIdempotent(LeaseGrpc.getLeaseRevokeMethod(), request);
    }

    @Override
    protected void step() {
        await(
                firstOutcome.isDone() ? send() : firstCall,
                response -> {
                    firstOutcome.complete(response);
                    finish();
                },
                failure -> {
                    firstOutcome.completeExceptionally(failure.asRuntimeException());
                    if (repeats && isTemporary(failure)) {
                        backOff(failure);
                    } else {
                        finish();
                    }
                });
    }

    @Override
    protected void clientClosing() {
        if (firstOutcome.isDone()) {
            finish();
        }
    }

    @Override
    protected void finished() {
        firstOutcome.completeExceptionally(Calls.CLIENT_CLOSED.asRuntimeException());
    }
}
