package dev.quoin.client.lease;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Transport;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Renews one lease on the client's timer, and expires it by the local clock. Thread-safe. */
public final class RenewedLease {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int RENEWALS_PER_TTL = 3;

    /** With several endpoints, a renewal that has no answer after this part of the TTL is also sent to the next. */
    private static final int COPIES_PER_TTL = 10;

    /** With one endpoint a copy needs a further connection, so it is sent only when the lease is in danger. */
    private static final int COPIES_PER_TTL_ALONE = 4;

    private final Store store;
    private final RenewalStreams renewals;
    private final Transport transport;
    private final long id;
    private final @Nullable Consumer<LeaseKeepAliveResponse> listener;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Set<Runnable> endActions = ConcurrentHashMap.newKeySet();
    private volatile Duration ttl = Duration.ZERO;
    private volatile long expiry;
    private volatile boolean acknowledged;
    private volatile boolean adopted;
    private volatile boolean revoked;
    private volatile @Nullable Throwable lastFailure;
    private volatile @Nullable Future<?> expiryCheck;
    private volatile @Nullable Future<?> renewal;

    /** The number of acknowledged renewals. It tells the copies of the current renewal from those of earlier ones. */
    private long round;

    private int copies;
    private int unansweredCopies;

    RenewedLease(Store store, RenewalStreams renewals, long id, @Nullable Consumer<LeaseKeepAliveResponse> listener) {
        this.store = store;
        this.renewals = renewals;
        this.id = id;
        this.listener = listener;
        transport = store.transport;
    }

    public long id() {
        return id;
    }

    public boolean isAlive() {
        return remainingNanos() > 0;
    }

    public long remainingNanos() {
        return done.isDone() ? 0 : Math.max(0, expiry - System.nanoTime());
    }

    /** Completes when renewing stops, exceptionally if the lease was lost. What depends on it must not block. */
    public CompletableFuture<Void> done() {
        return done;
    }

    /** Stops renewing and revokes the lease. The future has the outcome of the first attempt. */
    public CompletableFuture<LeaseRevokeResponse> revoke() {
        close();
        // The application may have chosen the ID of an adopted lease, and may grant it again.
        return Revocation.start(store, id, !adopted);
    }

    /** Makes one attempt to revoke the lease, and stops renewing if that succeeds. The future completes on the event loop. */
    public CompletableFuture<LeaseRevokeResponse> tryRevoke() {
        return Calls.map(
                store.callIdempotent(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(id).build()),
                response -> {
                    revoked = true;
                    close();
                    return response;
                });
    }

    /** Whether {@link #tryRevoke} has succeeded. */
    public boolean isRevoked() {
        return revoked;
    }

    /** Stops renewing. */
    public void close() {
        done.complete(null);
        stop();
    }

    /** Runs an action on the event loop when the lease ends. Returns what removes the action again. */
    public Runnable onEnd(Runnable action) {
        endActions.add(action);
        if (done.isDone()) {
            stop();
        }
        return () -> endActions.remove(action);
    }

    void start(long grantSent, Duration granted) {
        var unused = acknowledge(0, grantSent, granted);
    }

    /** Takes on a lease of unknown TTL, which is given up if no renewal succeeds within the timeout. */
    void adopt(Duration timeout) {
        adopted = true;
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
        unansweredCopies = 0;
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
                () -> {
                    if (!isAlive()) {
                        lose(Status.DEADLINE_EXCEEDED
                                .withDescription("the lease could not be renewed in time")
                                .withCause(lastFailure));
                    }
                },
                expiry - System.nanoTime());
    }

    private void renew(long ofRound) {
        boolean alone = store.connection.endpoints.names().size() == 1;
        int earlier;
        synchronized (this) {
            if (done.isDone() || ofRound != round) {
                return;
            }
            earlier = alone ? unansweredCopies : copies;
            copies++;
            unansweredCopies++;
            if (store.connection.endpoints.canSendCopies()) {
                renewAfter(ofRound, ttl.toNanos() / (alone ? COPIES_PER_TTL_ALONE : COPIES_PER_TTL));
            }
        }
        long sent = System.nanoTime();
        // A further copy does not cancel this one: its answer counts for as long as the lease could live.
        Calls.onDone(renewals.renew(id, ttl, earlier, transport.onTimer), (response, failure) -> {
            if (done.isDone()) {
                return;
            }
            if (failure != null) {
                retryOrLose(ofRound, failure);
            } else if (response.getTTL() <= 0) {
                lose(Status.NOT_FOUND.withDescription("etcdserver: requested lease not found"));
            } else if (acknowledge(ofRound, sent, Duration.ofSeconds(response.getTTL())) && listener != null) {
                listener.accept(response);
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
            lose(status);
        } else {
            retry(ofRound);
        }
    }

    private synchronized void retry(long ofRound) {
        if (ofRound == round) {
            unansweredCopies--;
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
        for (Runnable action : List.copyOf(endActions)) {
            if (endActions.remove(action)) {
                transport.loop.execute(action);
            }
        }
    }

    private static void cancel(@Nullable Future<?> task) {
        if (task != null) {
            task.cancel(false);
        }
    }
}
