package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Bridges gRPC calls and futures. */
public final class Calls {
    public static final Metadata.Key<String> REQUIRE_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** The call may be sent again. A bidirectional stream ends with {@code UNAVAILABLE} instead, and its owner opens another. */
    public static final CallOptions.Key<Boolean> IDEMPOTENT = CallOptions.Key.createWithDefault("idempotent", false);

    /** The caller finds out by itself whether this write was applied, so on a stalled member it ends with {@code UNAVAILABLE}. */
    public static final CallOptions.Key<Boolean> RECONCILED = CallOptions.Key.createWithDefault("reconciled", false);

    /** How many copies of the request were sent before this one. Each goes to the next endpoint. */
    public static final CallOptions.Key<Integer> EARLIER_COPIES =
            CallOptions.Key.createWithDefault("earlier-copies", 0);

    public static final Status CLIENT_CLOSED = Status.CANCELLED.withDescription("the client is closed");

    private Calls() {}

    public static CallOptions withTimeout(Duration timeout) {
        return timeout.isZero()
                ? CallOptions.DEFAULT
                : CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A call that does not inherit the cancellation of a server call that the current thread is handling. */
    public static <Q, R> ClientCall<Q, R> detached(
            Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        Context previous = Context.ROOT.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    public static <Q, R> CompletableFuture<R> unary(
            Channel channel, MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return unary(channel, method, request, options, new Metadata());
    }

    static <Q, R> CompletableFuture<R> unary(
            Channel channel, MethodDescriptor<Q, R> method, Q request, CallOptions options, Metadata headers) {
        ClientCall<Q, R> call = detached(channel, method, options);
        Promise<R> result = new Promise<>(() -> call.cancel("cancelled by the caller", null));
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
                            result.deliver(response);
                        } else {
                            Status failure = status.isOk() ? Status.INTERNAL.withDescription("no response") : status;
                            result.fail(failure.asRuntimeException(trailers));
                        }
                    }
                },
                headers);
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        return result;
    }

    /** Like {@code thenApply}, but the source is cancelled if the caller cancels the result or lets it time out. */
    public static <T, U> CompletableFuture<U> map(CompletableFuture<T> source, Function<T, U> function) {
        CompletableFuture<U> result = source.thenApply(function);
        onDone(result, (value, failure) -> source.cancel(false));
        return result;
    }

    /** Returns the status of a call that an interceptor has prevented by throwing. */
    public static Status refusedLocally(Throwable thrown) {
        Status status = Status.fromThrowable(thrown);
        return status.getCode() == Status.Code.UNKNOWN
                ? Status.FAILED_PRECONDITION
                        .withDescription("an interceptor has thrown " + thrown)
                        .withCause(thrown)
                : status;
    }

    /** Waits for a future, and throws its failure as a {@code StatusRuntimeException} with the caller's stack. */
    public static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw Status.fromThrowable(e).asRuntimeException();
        }
    }

    /** Waits until a future is done in any way, the time is over, or the thread is interrupted. */
    public static void awaitQuietly(CompletableFuture<?> future, Duration timeout) {
        CountDownLatch done = new CountDownLatch(1);
        onDone(future, (value, failure) -> done.countDown());
        try {
            var unused = done.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a future with the same outcome, whose dependents run on the executor and so cannot hold up the source's thread. */
    public static <T> CompletableFuture<T> publish(CompletableFuture<T> source, Executor executor) {
        CompletableFuture<T> result = new CompletableFuture<>();
        forward(source, result, source.isDone() ? Runnable::run : executor);
        return result;
    }

    /** Has the executor complete one future with the outcome of another. */
    public static <T> void forward(CompletableFuture<T> source, CompletableFuture<T> target, Executor executor) {
        onDone(
                source,
                (value, failure) -> executor.execute(() -> {
                    if (failure == null) {
                        target.complete(value);
                    } else {
                        target.completeExceptionally(failure);
                    }
                }));
    }

    /** Runs an action with the result or with the failure; the other is null. */
    public static <T> void onDone(CompletableFuture<T> future, BiConsumer<T, Throwable> action) {
        var unused = future.whenComplete(action);
    }
}
