package dev.quoin.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Bridges gRPC calls and futures. */
final class Calls {
    static final Metadata.Key<String> REQUIRE_LEADER = Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** The call may be sent again. A bidirectional stream ends with {@code UNAVAILABLE} instead, and its owner opens another. */
    static final CallOptions.Key<Boolean> IDEMPOTENT = CallOptions.Key.createWithDefault("idempotent", false);

    /** How many copies of the request were sent before this one. Each goes to the next endpoint. */
    static final CallOptions.Key<Integer> EARLIER_COPIES = CallOptions.Key.createWithDefault("earlier-copies", 0);

    private Calls() {}

    static CallOptions withTimeout(Duration timeout) {
        return timeout.isZero()
                ? CallOptions.DEFAULT
                : CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A call that does not inherit the cancellation of a server call that the current thread is handling. */
    static <Q, R> ClientCall<Q, R> detached(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        Context previous = Context.ROOT.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    static <Q, R> CompletableFuture<R> unary(
            Channel channel, MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        ClientCall<Q, R> call = detached(channel, method, options);
        CompletableFuture<R> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<R>() {
                    private @Nullable R response;

                    @Override
                    public void onMessage(R message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk() && response != null) {
                            result.complete(response);
                        } else {
                            Status failure = status.isOk() ? Status.INTERNAL.withDescription("no response") : status;
                            result.completeExceptionally(failure.asRuntimeException(trailers));
                        }
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        onCancel(result, () -> call.cancel("cancelled by the caller", null));
        return result;
    }

    /** Like {@code thenApply}, but cancelling the result cancels the source. */
    static <T, U> CompletableFuture<U> map(CompletableFuture<T> source, Function<T, U> function) {
        CompletableFuture<U> result = source.thenApply(function);
        onCancel(result, () -> source.cancel(false));
        return result;
    }

    private static void onCancel(CompletableFuture<?> future, Runnable action) {
        onDone(future, (value, failure) -> {
            if (future.isCancelled()) {
                action.run();
            }
        });
    }

    /** Runs an action with the result or with the failure; the other is null. */
    static <T> void onDone(CompletableFuture<T> future, BiConsumer<T, Throwable> action) {
        var unused = future.whenComplete(action);
    }
}
