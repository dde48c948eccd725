package dev.quoin.client.lock;

import dev.quoin.client.connection.Promise;
import dev.quoin.client.lease.RenewedLease;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Offers a claim to the application as a future. A claim whose future is abandoned is withdrawn. Thread-safe. */
public final class ClaimFuture<T> {
    private final Function<Claim, Runnable> queue;
    private final Executor executor;
    private final Function<Hold, T> wrapper;
    private final Patience patience;
    private final Promise<T> result = new Promise<>(this::abandon);
    private Runnable withdraw = () -> {};
    private boolean abandoned;

    private ClaimFuture(
            Function<Claim, Runnable> queue, Executor executor, Function<Hold, T> wrapper, Patience patience) {
        this.queue = queue;
        this.executor = executor;
        this.wrapper = wrapper;
        this.patience = patience;
    }

    /**
     * Makes a claim.
     *
     * @param queue takes a claim, and returns what withdraws it
     * @param executor completes the future; it is called on the event loop
     * @param patience the future is cancelled if this has run out when another participant is found ahead
     */
    public static <T> CompletableFuture<T> start(
            Function<Claim, Runnable> queue, Executor executor, Function<Hold, T> wrapper, Patience patience) {
        ClaimFuture<T> future = new ClaimFuture<>(queue, executor, wrapper, patience);
        future.ask();
        return future.result;
    }

    private synchronized void abandon() {
        abandoned = true;
        withdraw.run();
    }

    private synchronized void ask() {
        if (!abandoned) {
            withdraw.run();
            withdraw = queue.apply(new Attempt());
        }
    }

    private final class Attempt implements Claim {
        @Override
        public void granted(Hold hold) {
            executor.execute(() -> {
                // A busy executor may run this after the lock was lost.
                if (hold.isHeld()) {
                    result.deliver(wrapper.apply(hold));
                } else {
                    ask();
                }
            });
        }

        @Override
        public void failed(Status reason) {
            executor.execute(() -> result.fail(reason.asRuntimeException()));
        }

        @Override
        public boolean takesAnyPlace() {
            return true;
        }

        @Override
        public void retrying(Status reason) {
            patience.failed(reason);
        }

        @Override
        public void foundFree() {
            patience.answered();
        }

        @Override
        public void leased(RenewedLease lease) {
            patience.answered();
        }

        @Override
        public void queued() {
            patience.foundAnother();
            if (patience.remainingNanos() <= 0) {
                executor.execute(() -> result.cancel(false));
            }
        }
    }
}
