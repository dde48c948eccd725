package dev.quoin.proxy.grpc.call;

import com.google.protobuf.MessageLite;
import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Serves a unary method with a function that returns a future. */
public final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    private final Executor loop;
    private final BiFunction<Caller, Q, CompletableFuture<R>> function;

    public UnaryHandler(Executor loop, BiFunction<Caller, Q, CompletableFuture<R>> function) {
        this.loop = loop;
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
                        respond(call, response, memory);
                    } else {
                        call.close(Status.fromThrowable(failure), new Metadata());
                    }
                });
            }
        };
    }

    /** A large response that is not charged yet waits for room: many may come from a cache at once. */
    private void respond(ServerCall<Q, R> call, R response, Charge memory) {
        int bytes = response instanceof MessageLite message ? message.getSerializedSize() : 0;
        if (bytes <= MemoryBudget.SMALL_BYTES || !memory.couldHold(bytes)) {
            send(call, response);
            return;
        }
        Charge arrived = ChargedResponses.ARRIVED.get();
        if (arrived != null && arrived.bytes() >= bytes) {
            // One at a time, since each is charged twice while it is copied for its client.
            arrived.retain();
            loop.execute(() -> {
                try {
                    send(call, response);
                } finally {
                    arrived.release();
                }
            });
            return;
        }
        Charge room = memory.child(Charge.Kind.RESPONSE);
        Runnable send = () -> {
            try (room) {
                send(call, response);
            }
        };
        if (room.addOrWait(bytes, () -> loop.execute(send))) {
            send.run();
        }
    }

    private void send(ServerCall<Q, R> call, R response) {
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        call.close(Status.OK, new Metadata());
    }
}
