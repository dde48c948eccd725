package dev.quoin.client;

import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that renews itself three times per TTL.
 *
 * <p>It counts as lost one TTL after the last acknowledged renewal was <em>sent</em>, which is before the server can expire
 * it. A stalled process can still act on a lost lease, so guard writes with {@link Ownership#fence}.
 */
public final class Lease implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int RENEWALS_PER_TTL = 3;

    /** With several endpoints, a renewal that has no answer after this part of the TTL is also sent to the next. */
    private static final int COPIES_PER_TTL = 10;

    private final Client client;
    private final Transport transport;
    private final long id;
    private final @Nullable Consumer<LeaseKeepAliveResponse> listener;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Set<Runnable> endActions = ConcurrentHashMap.newKeySet();
    private volatile Duration ttl = Duration.ZERO;
    private volatile long expiry;
    private volatile boolean acknowledged;
    private volatile @Nullable Throwable lastFailure;
    private volatile @Nullable Future<?> expiryCheck;
    private volatile @Nullable Future<?> renewal;

    /** The number of acknowledged renewals. It tells the copies of the current renewal from those of earlier ones. */
    private long round;

    private int copies;

    Lease(Client client, Transport transport, long id, @Nullable Consumer<LeaseKeepAliveResponse> listener) {
        this.client = client;
        this.transport = transport;
        this.id = id;
        this.listener = listener;
    }

    /** Returns the lease's ID. Set it in a put request to attach the key to this lease. */
    public long id() {
        return id;
    }

    /** Returns whether the lease is still being renewed and, by the local clock, has not expired. */
    public boolean isAlive() {
        return !done.isDone() && expiry - System.nanoTime() > 0;
    }

    /** Returns the time until the lease counts as lost unless it is renewed, by the local monotonic clock; zero once it has ended. */
    public Duration remaining() {
        return Duration.ofNanos(done.isDone() ? 0 : Math.max(0, expiry - System.nanoTime()));
    }

    /**
     * Completes normally after {@link #close} or {@link #revoke}, and exceptionally when the lease is lost: {@code NOT_FOUND}
     * if the server no longer has it, {@code DEADLINE_EXCEEDED} if no renewal was acknowledged in time.
     */
    public CompletableFuture<Void> done() {
        return done.copy();
    }

    /** Stops renewing and revokes the lease, which deletes its keys. */
    public CompletableFuture<LeaseRevokeResponse> revoke() {
        close();
        return client.callIdempotent(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    /** Stops renewing the lease without revoking it. Its keys remain until it expires. */
    @Override
    public void close() {
        done.complete(null);
        stop();
    }

    /** Runs an action when the lease ends, unless the future completes first. */
    void onEnd(Runnable action, CompletableFuture<?> until) {
        endActions.add(action);
        Calls.onDone(until, (result, failure) -> endActions.remove(action));
        if (done.isDone()) {
            action.run();
        }
    }

    void start(long grantSent, Duration granted) {
        var unused = acknowledge(0, grantSent, granted);
    }

    /** Takes on a lease of unknown TTL, which is given up if no renewal succeeds within the timeout. */
    void adopt(Duration timeout) {
        extend(System.nanoTime(), timeout.plusSeconds(1));
        renew(0);
    }

    /** Returns false if another copy of the renewal was acknowledged first. */
    private synchronized boolean acknowledge(long ofRound, long sent, Duration granted) {
        if (ofRound != round) {
            return false;
        }
        round++;
        copies = 0;
        acknowledged = true;
        lastFailure = null;
        extend(sent, granted);
        renewAfter(round, sent + granted.toNanos() / RENEWALS_PER_TTL - System.nanoTime());
        return true;
    }

    private synchronized void renewAfter(long ofRound, long nanos) {
        if (ofRound == round) {
            cancel(renewal);
            renewal = transport.schedule(() -> renew(ofRound), nanos);
        }
    }

    private void extend(long from, Duration granted) {
        ttl = granted;
        expiry = from + granted.toNanos();
        cancel(expiryCheck);
        expiryCheck = transport.schedule(
                () -> transport.callback(() -> {
                    if (!isAlive()) {
                        lose(Status.DEADLINE_EXCEEDED
                                .withDescription("the lease could not be renewed in time")
                                .withCause(lastFailure));
                    }
                }),
                expiry - System.nanoTime());
    }

    private void renew(long ofRound) {
        boolean alone = client.endpoints().size() == 1;
        int earlier;
        synchronized (this) {
            if (done.isDone() || ofRound != round) {
                return;
            }
            earlier = copies++;
            if (!alone) {
                renewAfter(ofRound, ttl.toNanos() / COPIES_PER_TTL);
            }
        }
        long sent = System.nanoTime();
        // A further copy does not cancel this one: its answer counts for as long as the lease could live.
        Calls.onDone(client.renewals().renew(id, ttl, earlier), (response, failure) -> {
            if (done.isDone()) {
                return;
            }
            if (failure != null) {
                retryOrLose(ofRound, failure);
            } else if (response.getTTL() <= 0) {
                transport.callback(
                        () -> lose(Status.NOT_FOUND.withDescription("etcdserver: requested lease not found")));
            } else if (acknowledge(ofRound, sent, Duration.ofSeconds(response.getTTL())) && listener != null) {
                transport.callback(() -> listener.accept(response));
            }
        });
    }

    private void retryOrLose(long ofRound, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        lastFailure = failure;
        // A wrong password ends a lease only before its first renewal. Later it may be set back in time.
        boolean loginFailed = status.getCode() == Status.Code.INVALID_ARGUMENT && !acknowledged;
        if (loginFailed
                || status.getCode() == Status.Code.PERMISSION_DENIED
                || status.getCode() == Status.Code.NOT_FOUND) {
            transport.callback(() -> lose(status));
        } else {
            renewAfter(ofRound, RETRY_NANOS);
        }
    }

    private void lose(Status status) {
        done.completeExceptionally(status.asRuntimeException());
        stop();
    }

    private void stop() {
        cancel(expiryCheck);
        cancel(renewal);
        endActions.forEach(Runnable::run);
    }

    private static void cancel(@Nullable Future<?> task) {
        if (task != null) {
            task.cancel(false);
        }
    }
}
