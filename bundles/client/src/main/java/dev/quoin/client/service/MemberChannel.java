package dev.quoin.client.service;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A channel to the member that outlives the in-process channels of the bundle {@code v3}. Without them a call fails as
 * one to an endpoint that is down, so a client retries it, even if it is a write.
 */
final class MemberChannel extends Channel {
    private static final Status AWAY =
            Status.UNAVAILABLE.withDescription("the bundle v3 is not running; run 'quoin status' to see why");

    /** The channel that exists while the member serves. */
    final AtomicReference<@Nullable Channel> serving = new AtomicReference<>();

    /**
     * The channel that holds calls while the member restarts. It is used only then, because it shares its callback
     * threads with the JSON gateway, which an application's callbacks must not block.
     */
    final AtomicReference<@Nullable Channel> waiting = new AtomicReference<>();

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        Channel preferred = serving.get();
        Channel present = preferred == null ? waiting.get() : preferred;
        return present == null ? new UnsentCall<>(options) : present.newCall(method, options);
    }

    @Override
    public String authority() {
        return "localhost";
    }

    private static final class UnsentCall<Q, R> extends ClientCall<Q, R> {
        private final CallOptions options;

        UnsentCall(CallOptions options) {
            this.options = options;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            // A tracer that is created and sees no stream tells the client that nothing was sent.
            ClientStreamTracer.StreamInfo info = ClientStreamTracer.StreamInfo.newBuilder()
                    .setCallOptions(options)
                    .build();
            for (ClientStreamTracer.Factory tracers : options.getStreamTracerFactories()) {
                tracers.newClientStreamTracer(info, headers).streamClosed(AWAY);
            }
            Executor executor = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
            executor.execute(() -> listener.onClose(AWAY, new Metadata()));
        }

        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendMessage(Q message) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}
    }
}
