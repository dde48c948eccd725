package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeCall;
import dev.quoin.client.transport.bridge.BridgeCredentials;
import dev.quoin.client.transport.bridge.BridgeTracer;
import dev.quoin.client.transport.bridge.CallSettings;
import dev.quoin.client.transport.bridge.CallStatus;
import dev.quoin.client.transport.bridge.Header;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call of gRPC behind the bridge. */
final class GrpcCall<Q, R> implements BridgeCall<Q, R> {
    /** Any thread may cancel a context, whereas {@link ClientCall#cancel} must not race with the sending of a message. */
    private final Context.CancellableContext context = Context.ROOT.withCancellation();

    private final ClientCall<Q, R> call;

    GrpcCall(Channel channel, MethodDescriptor<Q, R> method, CallSettings settings) {
        Context previous = context.attach();
        try {
            call = channel.newCall(method, options(settings));
        } finally {
            context.detach(previous);
        }
    }

    private static CallOptions options(CallSettings settings) {
        CallOptions options = CallOptions.DEFAULT
                .withExecutor(settings.executor())
                .withAuthority(settings.authority())
                .withCompression(settings.compressor());
        if (settings.timeoutNanos() != Long.MAX_VALUE) {
            options = options.withDeadlineAfter(settings.timeoutNanos(), TimeUnit.NANOSECONDS);
        }
        if (settings.waitForReady()) {
            options = options.withWaitForReady();
        }
        if (settings.maxInboundBytes() != null) {
            options = options.withMaxInboundMessageSize(settings.maxInboundBytes());
        }
        if (settings.maxOutboundBytes() != null) {
            options = options.withMaxOutboundMessageSize(settings.maxOutboundBytes());
        }
        if (settings.onReadyThreshold() != null) {
            options = options.withOnReadyThreshold(settings.onReadyThreshold());
        }
        if (settings.credentials() != null) {
            options = options.withCallCredentials(credentials(settings.credentials()));
        }
        for (BridgeTracer.Factory tracers : settings.tracers()) {
            options = options.withStreamTracerFactory(GrpcTracer.factory(tracers));
        }
        return options;
    }

    private static CallCredentials credentials(BridgeCredentials credentials) {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
                var request = new BridgeCredentials.Request(
                        info.getSecurityLevel().name(),
                        info.getAuthority(),
                        Conversions.toBridge(info.getTransportAttrs()));
                credentials.applyRequestMetadata(
                        request,
                        executor,
                        headers -> applier.apply(Conversions.toGrpc(headers)),
                        status -> applier.fail(Conversions.toGrpc(status)));
            }
        };
    }

    @Override
    public void start(Listener<R> listener, List<Header> headers) {
        call.start(new Events<>(listener), Conversions.toGrpc(headers));
    }

    @Override
    public void request(int count) {
        call.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        call.sendMessage(message);
    }

    @Override
    public void halfClose() {
        call.halfClose();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        call.cancel(message, cause);
    }

    @Override
    public void cancelContext(CallStatus status) {
        context.cancel(Conversions.toGrpc(status).asException());
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    private static final class Events<R> extends ClientCall.Listener<R> {
        private final BridgeCall.Listener<R> listener;

        Events(BridgeCall.Listener<R> listener) {
            this.listener = listener;
        }

        @Override
        public void onHeaders(Metadata headers) {
            listener.onHeaders(Conversions.toBridge(headers));
        }

        @Override
        public void onMessage(R message) {
            listener.onMessage(message);
        }

        @Override
        public void onReady() {
            listener.onReady();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            listener.onClose(Conversions.toBridge(status), Conversions.toBridge(trailers));
        }
    }
}
