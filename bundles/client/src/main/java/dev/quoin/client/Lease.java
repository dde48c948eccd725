package dev.quoin.client;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lease that renews itself three times per TTL.
 *
 * <p>It counts as lost one TTL after the last acknowledged renewal was <em>sent</em>, which is before the server can expire
 * it. A stalled process can still act on a lost lease, so guard writes with {@link Ownership#fence}.
 */
public final class Lease implements AutoCloseable {
    final RenewedLease renewed;
    private final Connection connection;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final AtomicBoolean observed = new AtomicBoolean();

    Lease(RenewedLease renewed, Connection connection) {
        this.renewed = renewed;
        this.connection = connection;
    }

    /** Returns the lease's ID. Set it in a put request to attach the key to this lease. */
    public long id() {
        return renewed.id();
    }

    /** Returns whether the lease is still being renewed and, by the local clock, has not expired. */
    public boolean isAlive() {
        return renewed.isAlive();
    }

    /** Returns the time until the lease counts as lost unless it is renewed, by the local monotonic clock; zero once it has ended. */
    public Duration remaining() {
        return Duration.ofNanos(renewed.remainingNanos());
    }

    /**
     * Completes normally after {@link #close} or {@link #revoke}, and exceptionally when the lease is lost: {@code NOT_FOUND}
     * if the server no longer has it, {@code DEADLINE_EXCEEDED} if no renewal was acknowledged in time.
     */
    public CompletableFuture<Void> done() {
        if (renewed.done().isDone()) {
            return renewed.done().copy();
        }
        if (!observed.getAndSet(true)) {
            connection.onClose(this::close, done);
            Calls.forward(renewed.done(), done, connection.transport::dispatch);
        }
        return done.copy();
    }

    /**
     * Stops renewing and revokes the lease, which deletes its keys. If the cluster cannot be reached, the future fails, and the
     * client keeps trying to revoke a lease that it has granted.
     */
    public CompletableFuture<LeaseRevokeResponse> revoke() {
        CompletableFuture<LeaseRevokeResponse> revoked = renewed.revoke();
        close();
        return Calls.publish(revoked, connection.transport::dispatch);
    }

    /** Stops renewing the lease without revoking it. Its keys remain until it expires. */
    @Override
    public void close() {
        renewed.close();
        if (!renewed.done().isCompletedExceptionally()) {
            done.complete(null);
        }
    }
}
