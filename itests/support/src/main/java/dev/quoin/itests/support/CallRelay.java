package dev.quoin.itests.support;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Stands between a gRPC client and its channel, and lets a test decide when a unary call is sent and what its caller is told. */
public final class CallRelay implements ClientInterceptor {
    private final Predicate<Call<?, ?>> taken;

    /** Creates a relay that passes on the calls for which the predicate is false. The test finishes the others. */
    public CallRelay(Predicate<Call<?, ?>> taken) {
        this.taken = taken;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                ? new Call<>(next.newCall(method, options), options.getExecutor())
                : next.newCall(method, options);
    }

    /** A call that can still reach the server after its caller has cancelled it or was told that it failed. */
    public final class Call<Q, R> extends ClientCall<Q, R> {
        private final ClientCall<Q, R> next;
        private final Executor executor;
        private final CompletableFuture<R> response = new CompletableFuture<>();
        private final CompletableFuture<R> told = new CompletableFuture<>();
        private @Nullable Q request;

        private Call(ClientCall<Q, R> next, @Nullable Executor executor) {
            this.next = next;
            this.executor = executor == null ? Runnable::run : executor;
        }

        public Q message() {
            return requireNonNull(request);
        }

        /** Sends the request, and completes with the server's answer, which the caller does not get yet. */
        public CompletableFuture<R> send() {
            next.start(
                    new Listener<>() {
                        @Override
                        public void onMessage(R message) {
                            response.complete(message);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            response.completeExceptionally(status.asRuntimeException());
                        }
                    },
                    new Metadata());
            next.request(2);
            next.sendMessage(message());
            next.halfClose();
            return response;
        }

        /** Gives the caller the server's answer as soon as there is one. */
        public void reply() {
            var unused = response.handle(
                    (answer, failure) -> failure == null ? told.complete(answer) : told.completeExceptionally(failure));
        }

        public void pass() {
            reply();
            var unused = send();
        }

        public void fail(Status status) {
            told.completeExceptionally(status.asRuntimeException());
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            var unused = told.whenCompleteAsync(
                    (answer, failure) -> {
                        if (failure == null) {
                            listener.onMessage(answer);
                        }
                        listener.onClose(failure == null ? Status.OK : Status.fromThrowable(failure), new Metadata());
                    },
                    executor);
        }

        @Override
        public void sendMessage(Q message) {
            request = message;
        }

        @Override
        public void halfClose() {
            if (!taken.test(this)) {
                pass();
            }
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            fail(Status.CANCELLED);
        }

        @Override
        public void request(int count) {}
    }
}
