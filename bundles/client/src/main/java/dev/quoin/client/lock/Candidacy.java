package dev.quoin.client.lock;

import static java.util.Objects.requireNonNull;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.Notifier;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Failures;
import dev.quoin.client.reconcile.Reconciler;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Campaigns again and again until it is closed. When a term ends, its key is deleted once the callbacks have returned, so the
 * next leader starts after this one has stopped. If they have not returned after a TTL, the lease is left to expire.
 *
 * <p>The candidate then reports that it is still waiting for the callbacks.
 */
public final class Candidacy extends Reconciler implements Claim {
    /** The application's code. */
    public record Callbacks(Consumer<RenewedLease> onCampaign, Task onGained, Runnable onLost, Failures failures) {}

    /** What a new leader does. */
    public interface Task {
        void run(Hold hold) throws Exception;
    }

    /** The last quarter of a lease is left for the application to stop. */
    private static final int MARGINS_PER_TTL = 4;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long RELEASE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long PATIENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Acquisition.Target target;
    private final Callbacks callbacks;
    private final Consumer<RenewedLease> onCampaign;
    private final long marginNanos;
    private final DelayedTask marginCheck;
    private final DelayedTask lastWait;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private CompletableFuture<?> leaving = CompletableFuture.completedFuture(null);
    private @Nullable Runnable withdraw;
    private @Nullable RenewedLease lease;
    private volatile @Nullable Term term;
    private volatile boolean closed;

    public Candidacy(Acquisition.Target target, Callbacks callbacks) {
        super(target.store());
        this.target = target;
        this.callbacks = callbacks;
        onCampaign = new Notifier<>(store.transport::runBlocking, callbacks.onCampaign());
        marginNanos = target.ttl().toNanos() / MARGINS_PER_TTL;
        marginCheck = new DelayedTask(store.transport, this::checkMargin);
        lastWait = new DelayedTask(store.transport, this::finish);
    }

    /** Returns the hold of the current term. Any thread may call this and the next three methods. */
    public Optional<Hold> hold() {
        return Optional.ofNullable(term)
                .map(current -> current.hold)
                .filter(hold -> hold.isHeld() && hold.lease.remainingNanos() > marginNanos);
    }

    public void resign() {
        Term current = term;
        if (current != null) {
            current.hold.ended.complete(null);
        }
    }

    /** What depends on the future must not block. */
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        resign();
        submit(this::resign);
        return done;
    }

    public void close() {
        Duration timeout = closeTimeout();
        Calls.awaitQuietly(closeAsync(), timeout);
    }

    @Override
    protected void step() {
        if (term != null) {
            return;
        }
        if (closed) {
            leave();
        } else if (withdraw == null) {
            withdraw = target.acquire(this);
        }
    }

    private void leave() {
        if (withdraw != null) {
            withdraw.run();
            withdraw = null;
            leaving = lease == null ? leaving : lease.revoke();
        }
        lastWait.schedule(RELEASE_NANOS_MAX);
        await(leaving.copy(), response -> finish(), failure -> finish());
    }

    @Override
    public void leased(RenewedLease granted) {
        lease = granted;
        onCampaign.accept(granted);
    }

    @Override
    public void queued() {
        callbacks.failures().recovered();
    }

    @Override
    public void retrying(Status reason) {
        if (!closed) {
            callbacks.failures().report(reason);
        }
    }

    @Override
    public void failed(Status reason) {
        withdraw = null;
        retrying(reason);
        if (!closed) {
            backOff(reason);
        }
    }

    @Override
    public void granted(Hold hold) {
        if (closed) {
            return;
        }
        withdraw = null;
        callbacks.failures().recovered();
        hold.deletedByCandidacy = true;
        Term begun = new Term(hold, callbacks);
        term = begun;
        Calls.onDone(hold.ended, (resigned, lost) -> submit(() -> end(begun, lost)));
        checkMargin();
        store.transport.runBlocking(begun::begin);
    }

    private void checkMargin() {
        Hold hold = requireNonNull(term).hold;
        long spare = hold.lease.remainingNanos() - marginNanos;
        if (spare > 0) {
            marginCheck.schedule(spare);
        } else {
            hold.lose(Status.DEADLINE_EXCEEDED.withDescription("the leader's lease could not be renewed in time"));
        }
    }

    private void end(Term ended, @Nullable Throwable lost) {
        marginCheck.cancel();
        Status reason = lost == null ? Status.OK : Status.fromThrowable(lost);
        if (lost != null) {
            retrying(reason);
        }
        Future<?> overdue = store.transport.scheduleOnLoop(
                () -> {
                    ended.hold.lease.close();
                    callbacks
                            .failures()
                            .reportEach(Status.FAILED_PRECONDITION.withDescription(
                                    "onGained or onLost is still running one TTL after the leadership has ended;"
                                            + " the candidate campaigns again only when it has returned"));
                },
                target.ttl().toNanos());
        store.transport.runBlocking(() -> {
            ended.end(Duration.ofNanos(Math.min(PATIENCE_NANOS_MAX, marginNanos / 2)));
            CompletableFuture<Boolean> release = ended.hold.deleteKey();
            store.transport.loop.execute(() -> {
                overdue.cancel(false);
                leaving = release;
                term = null;
                // The pause grows only for a candidate whose callback fails in every term.
                if (reason.getCode() != Status.Code.UNKNOWN) {
                    resetBackoff();
                }
                if (!closed) {
                    backOff(reason);
                }
                wake();
            });
        });
    }

    @Override
    protected void clientClosing() {
        closed = true;
        resign();
    }

    @Override
    protected Duration closeTimeout() {
        Term current = term;
        return current != null && current.runsOn(Thread.currentThread()) ? Duration.ZERO : CLOSE_TIMEOUT;
    }

    @Override
    protected void finished() {
        lastWait.cancel();
        done.complete(null);
    }
}
