package dev.quoin.client.lease;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Notifier;
import dev.quoin.client.connection.Promise;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The leases of one view of a client. Thread-safe. */
public final class Leases {
    /** The TTL of a recipe's lease, unless the application sets another. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private static final Duration TTL_MAX = Duration.ofDays(365);

    private final Store store;
    private final RenewalStreams renewals;

    public Leases(Store store) {
        this.store = store;
        renewals = new RenewalStreams(store.channel, store.connection.endpoints);
    }

    public static Duration checkTtl(Duration ttl) {
        if (ttl.toSeconds() < 1 || ttl.compareTo(TTL_MAX) > 0) {
            throw new IllegalArgumentException("the TTL must be between one second and one year, but it is " + ttl);
        }
        return ttl;
    }

    /**
     * Grants a lease and starts to renew it. If the future is abandoned, the lease is revoked.
     *
     * @param executor completes the future; it is called on the event loop
     */
    public <T> CompletableFuture<T> grant(Duration ttl, Executor executor, Function<RenewedLease, T> wrapper) {
        long sent = System.nanoTime();
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(ttl.plusMillis(999).toSeconds())
                .build();
        // A lease that is granted twice, or whose response is lost, has no keys and expires.
        CompletableFuture<LeaseGrantResponse> call = store.callIdempotent(LeaseGrpc.getLeaseGrantMethod(), request);
        Promise<T> result = new Promise<>(() -> call.cancel(false));
        Calls.onDone(call, (granted, failure) -> {
            if (failure != null) {
                // Callers' handlers may rely on the wrapper.
                executor.execute(() -> result.fail(new CompletionException(failure)));
                return;
            }
            RenewedLease lease = create(granted.getID(), null);
            lease.start(sent, Duration.ofSeconds(granted.getTTL()));
            executor.execute(() -> {
                if (!result.deliver(wrapper.apply(lease))) {
                    var unused = lease.revoke();
                }
            });
        });
        return result;
    }

    /** Grants a lease for a reconciler. The future completes on the event loop. */
    public CompletableFuture<RenewedLease> grant(Duration ttl) {
        return grant(ttl, Runnable::run, lease -> lease);
    }

    public RenewedLease adopt(long id, @Nullable Consumer<LeaseKeepAliveResponse> listener) {
        RenewedLease lease =
                create(id, listener == null ? null : new Notifier<>(store.transport::dispatchToListener, listener));
        lease.adopt(store.connection.settings.failoverTimeout);
        return lease;
    }

    public CompletableFuture<LeaseKeepAliveResponse> renewOnce(long id, Duration timeout) {
        return Calls.publish(renewals.renew(id, timeout, 0, null), store.transport::callback);
    }

    private RenewedLease create(long id, @Nullable Consumer<LeaseKeepAliveResponse> listener) {
        RenewedLease lease = new RenewedLease(store, renewals, id, listener);
        store.connection.onClose(lease::close, lease.done());
        return lease;
    }
}
