package dev.quoin.client.reconcile;

import dev.quoin.client.connection.Backoff;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.connection.Tokens;
import dev.quoin.common.errors.SafeCaller;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The owner of something that the client keeps in the cluster or copies from it. Callers only change the desired state;
 * {@link #step} then makes one call after another until that state is reached, however long the cluster is away.
 *
 * <p>All state belongs to the event loop. Other threads may call only {@link #start} and {@link #submit}.
 */
public abstract class Reconciler {
    /** Proxies report a lost connection in many ways, so a failure without a clear meaning counts as temporary so often. */
    private static final int UNCLEAR_FAILURES_MAX = 5;

    protected final Store store;
    private final Backoff backoff = new Backoff();
    private final DelayedTask pause;
    private @Nullable CompletableFuture<?> call;
    private int unclearFailures;
    private boolean stepQueued;
    private boolean finished;

    protected Reconciler(Store store) {
        this.store = store;
        pause = new DelayedTask(store.transport, this::wake);
    }

    /** Starts the next call that is needed, if any. It runs after each change and each call, but not during a call or a pause. */
    protected abstract void step();

    /** The client is about to close. Whatever is still unfinished after {@link #closeTimeout} is ended by {@link #finish}. */
    protected void clientClosing() {
        finish();
    }

    /** This is called on the thread that closes the client. */
    protected Duration closeTimeout() {
        return Duration.ofSeconds(1);
    }

    /** Releases what the reconciler holds, and fails what still waits for it. It is called once. */
    protected abstract void finished();

    public final void start() {
        store.reconcilers.add(this);
    }

    /** Changes the desired state on the event loop, and ends a pause. */
    public final void submit(Runnable change) {
        store.transport.loop.execute(() -> {
            change.run();
            wakeNow();
        });
    }

    protected final void wakeNow() {
        pause.cancel();
        wake();
    }

    protected final void wake() {
        if (!stepQueued && !finished) {
            stepQueued = true;
            store.transport.loop.execute(() -> {
                stepQueued = false;
                if (!finished && call == null && !pause.isScheduled()) {
                    step();
                }
            });
        }
    }

    /** Waits for a call whose future completes on the event loop. A response that cannot be handled counts as a failure. */
    protected final <R> void await(CompletableFuture<R> started, Consumer<R> onResponse, Consumer<Status> onFailure) {
        call = started;
        Calls.onDone(started, (response, failure) -> {
            call = null;
            if (finished) {
                return;
            }
            wake();
            if (failure != null) {
                onFailure.accept(Status.fromThrowable(failure));
                return;
            }
            SafeCaller.run(() -> onResponse.accept(response), e -> onFailure.accept(Status.fromThrowable(e)));
        });
    }

    /** Whether a caller should keep waiting after this failure. Ask once for each failure. */
    protected final boolean isTemporary(Status failure) {
        return RetryPolicy.blamesEndpoint(failure)
                || (store.connection.tokens.areSupplied() && Tokens.isRejection(failure.getDescription()))
                || (RetryPolicy.isOutcomeUnknown(failure) && ++unclearFailures <= UNCLEAR_FAILURES_MAX);
    }

    protected final void backOff(Status failure) {
        backOff(Backoff.longestAfter(failure));
    }

    protected final void backOff(Duration longest) {
        if (!finished) {
            pause.schedule(backoff.nextNanos(longest));
        }
    }

    protected final void resetBackoff() {
        backoff.reset();
        unclearFailures = 0;
    }

    protected final boolean isClientClosing() {
        return store.reconcilers.isClosing();
    }

    protected final boolean isFinished() {
        return finished;
    }

    protected final void finish() {
        if (!finished) {
            finished = true;
            pause.cancel();
            if (call != null) {
                call.cancel(false);
            }
            finished();
            store.reconcilers.remove(this);
        }
    }
}
