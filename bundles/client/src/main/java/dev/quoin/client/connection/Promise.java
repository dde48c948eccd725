package dev.quoin.client.connection;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A future that is either delivered by the client or abandoned by the caller, never both. The caller abandons it by completing it,
 * as {@code cancel}, {@code orTimeout} and {@code completeOnTimeout} do. The client learns of that before the caller's own
 * dependents run, which may block or ask again.
 */
public final class Promise<T extends @Nullable Object> extends CompletableFuture<T> {
    private final Runnable onAbandoned;

    /** Completes the future in the way that came first. A thread that comes later runs it too, so that it finds the future done. */
    private final AtomicReference<@Nullable Runnable> outcome = new AtomicReference<>();

    /** Creates a future whose action must not block. */
    public Promise(Runnable onAbandoned) {
        this.onAbandoned = onAbandoned;
    }

    /** Returns false if the caller has given up, and so will never see the value. */
    @CanIgnoreReturnValue
    public boolean deliver(T value) {
        return decide(() -> super.complete(value), false);
    }

    public void fail(Throwable failure) {
        var unused = decide(() -> super.completeExceptionally(failure), false);
    }

    @Override
    public boolean complete(T value) {
        return decide(() -> super.complete(value), true);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        requireNonNull(failure);
        return decide(() -> super.completeExceptionally(failure), true);
    }

    @Override
    public boolean cancel(boolean interrupt) {
        return (!isDone() && decide(() -> super.cancel(interrupt), true)) || isCancelled();
    }

    private boolean decide(Runnable completion, boolean byCaller) {
        Runnable earlier = outcome.compareAndExchange(null, completion);
        if (earlier != null) {
            if (byCaller) {
                earlier.run();
            }
            return false;
        }
        if (byCaller) {
            SerialExecutor.runReporting(onAbandoned);
        }
        completion.run();
        return true;
    }
}
