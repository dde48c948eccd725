package dev.quoin.proxy.grpc.call;

import dev.quoin.api.server.EtcdError;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/** Reads a range again, for up to about ten seconds, while there is no memory for its response. */
public record RepeatedRanges(Backend next, ScheduledExecutorService timer) implements Backend {
    private static final long FIRST_DELAY_MILLIS = 25;
    private static final long DELAY_MILLIS_MAX = 3_200;

    @Override
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        return request instanceof RangeRequest
                ? attempt(caller, method, request, FIRST_DELAY_MILLIS)
                : next.call(caller, method, request);
    }

    private <Q, R> CompletableFuture<R> attempt(
            Caller caller, MethodDescriptor<Q, R> method, Q request, long delayMillis) {
        return next.call(caller, method, request).exceptionallyCompose(failure -> {
            boolean busy = EtcdError.TOO_MANY_REQUESTS
                    .text()
                    .equals(Status.fromThrowable(failure).getDescription());
            if (!busy || delayMillis > DELAY_MILLIS_MAX || caller.context().isCancelled()) {
                return CompletableFuture.failedFuture(failure);
            }
            // At random, so that those that pushed each other out do not meet again.
            return Futures.after(timer, ThreadLocalRandom.current().nextLong(delayMillis, 2 * delayMillis))
                    .thenCompose(elapsed -> attempt(caller, method, request, 2 * delayMillis));
        });
    }
}
