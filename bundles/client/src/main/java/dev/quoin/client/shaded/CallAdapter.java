package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.BridgeCall;
import dev.quoin.client.transport.bridge.BridgeChannel;
import dev.quoin.client.transport.bridge.BridgeTracer;
import dev.quoin.client.transport.bridge.CallSettings;
import dev.quoin.client.transport.bridge.CallStatus;
import dev.quoin.client.transport.bridge.Header;
import dev.quoin.client.transport.netty.Conversions;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call on a shaded channel as a call of the application's gRPC API. Like any gRPC call, it takes the deadline of the context in
 * which it was created, ends when that context is cancelled, and runs its listener in that context.
 */
final class CallAdapter<Q, R> extends ClientCall<Q, R> {
    private final Context context = Context.current();
    private final BridgeCall<Q, R> shaded;

    CallAdapter(BridgeChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        List<BridgeTracer.Factory> tracers = new ArrayList<>();
        for (ClientStreamTracer.Factory factory : options.getStreamTracerFactories()) {
            tracers.add(TracerAdapter.factory(factory, options));
        }
        CallCredentials credentials = options.getCredentials();
        var settings = new CallSettings(
                options.getExecutor(),
                options.getAuthority(),
                options.getCompressor(),
                Math.min(remainingNanos(options.getDeadline()), remainingNanos(context.getDeadline())),
                options.isWaitForReady(),
                options.getMaxInboundMessageSize(),
                options.getMaxOutboundMessageSize(),
                options.getOnReadyThreshold(),
                credentials == null ? null : new CredentialsAdapter(credentials, method, options, context),
                tracers);
        shaded = channel.newCall(Conversions.toBridge(method), settings);
    }

    private static long remainingNanos(@Nullable Deadline deadline) {
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        Events events = new Events(listener);
        context.addListener(events, Runnable::run);
        shaded.start(events, Conversions.toBridge(headers));
    }

    @Override
    public void request(int count) {
        shaded.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        shaded.sendMessage(message);
    }

    @Override
    public void halfClose() {
        shaded.halfClose();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        shaded.cancel(message, cause);
    }

    @Override
    public boolean isReady() {
        return shaded.isReady();
    }

    private final class Events implements BridgeCall.Listener<R>, Context.CancellationListener {
        private final ClientCall.Listener<R> listener;

        Events(ClientCall.Listener<R> listener) {
            this.listener = listener;
        }

        @Override
        public void cancelled(Context cancelled) {
            shaded.cancelContext(Conversions.toBridgeWithCause(Contexts.statusFromCancelled(cancelled)));
        }

        @Override
        public void onHeaders(List<Header> headers) {
            context.run(() -> listener.onHeaders(Conversions.toGrpc(headers)));
        }

        @Override
        public void onMessage(R message) {
            context.run(() -> listener.onMessage(message));
        }

        @Override
        public void onReady() {
            context.run(listener::onReady);
        }

        @Override
        public void onClose(CallStatus status, List<Header> trailers) {
            context.removeListener(this);
            context.run(() -> listener.onClose(Conversions.toGrpc(status), Conversions.toGrpc(trailers)));
        }
    }
}
