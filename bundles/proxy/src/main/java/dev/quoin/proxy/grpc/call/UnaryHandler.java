package dev.quoin.proxy.grpc.call;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Serves a unary method with a function that returns a future. */
public final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    private final BiFunction<Caller, Q, CompletableFuture<R>> function;

    public UnaryHandler(BiFunction<Caller, Q, CompletableFuture<R>> function) {
        this.function = function;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        Caller caller = Caller.of(headers);
        Charge memory = CallContext.memory();
        call.request(1);
        return new ServerCall.Listener<>() {
            private @Nullable Q request;

            @Override
            public void onMessage(Q message) {
                request = message;
            }

            @Override
            public void onHalfClose() {
                if (request == null) {
                    call.close(Status.INTERNAL.withDescription("the call has no request"), new Metadata());
                    return;
                }
                CompletableFuture<R> result = function.apply(caller, request);
                memory.retain();
                Futures.onDone(result, (response, failure) -> {
                    memory.release();
                    if (failure == null) {
                        call.sendHeaders(new Metadata());
                        call.sendMessage(response);
                    }
                    call.close(failure == null ? Status.OK : Status.fromThrowable(failure), new Metadata());
                });
            }
        };
    }
}
