package dev.quoin.client.cache;

import dev.quoin.client.connection.Promise;
import io.grpc.Status;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/** The callers that wait for a cache to reach a revision. */
final class RevisionWaiters {
    private final PriorityQueue<Waiter> waiting =
            new PriorityQueue<>(Comparator.comparingLong(waiter -> waiter.revision));

    /** Returns whether no other caller waits for this revision or an earlier one. */
    boolean add(Waiter waiter) {
        boolean first = waiting.isEmpty() || waiting.element().revision > waiter.revision;
        waiting.add(waiter);
        return first;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void complete(long reached) {
        while (!waiting.isEmpty() && waiting.element().revision <= reached) {
            Waiter waiter = waiting.remove();
            waiter.executor.execute(() -> waiter.result.deliver(reached));
        }
    }

    void fail(Status reason) {
        while (!waiting.isEmpty()) {
            Waiter waiter = waiting.remove();
            waiter.executor.execute(() -> waiter.result.fail(reason.asRuntimeException()));
        }
    }

    final class Waiter {
        final Promise<Long> result;
        private final long revision;
        private final Executor executor;

        Waiter(long revision, Executor executor, Executor loop) {
            this.revision = revision;
            this.executor = executor;
            result = new Promise<>(() -> loop.execute(() -> waiting.remove(this)));
        }
    }
}
