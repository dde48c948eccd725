package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.CallOptions;
import dev.quoin.shaded.io.grpc.Channel;
import dev.quoin.shaded.io.grpc.ClientCall;
import dev.quoin.shaded.io.grpc.Context;
import dev.quoin.shaded.io.grpc.Metadata;
import dev.quoin.shaded.io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call on a shaded channel as a call of the application's gRPC API. Like any gRPC call, it takes the deadline of the context in
 * which it was created, ends when that context is cancelled, and runs its listener in that context.
 */
final class CallAdapter<Q, R> extends io.grpc.ClientCall<Q, R> {
    private final io.grpc.Context context = io.grpc.Context.current();

    /** Any thread may cancel a context, whereas {@link ClientCall#cancel} must not race with the sending of a message. */
    private final Context.CancellableContext shadedContext = Context.ROOT.withCancellation();

    private final ClientCall<Q, R> shaded;

    CallAdapter(Channel channel, io.grpc.MethodDescriptor<Q, R> method, io.grpc.CallOptions options) {
        Context previous = shadedContext.attach();
        try {
            shaded = channel.newCall(Conversions.toShaded(method), shadedOptions(method, options, context));
        } finally {
            shadedContext.detach(previous);
        }
    }

    private static CallOptions shadedOptions(
            io.grpc.MethodDescriptor<?, ?> method, io.grpc.CallOptions given, io.grpc.Context context) {
        CallOptions options = CallOptions.DEFAULT
                .withExecutor(given.getExecutor())
                .withAuthority(given.getAuthority())
                .withCompression(given.getCompressor());
        long nanos = Math.min(remainingNanos(given.getDeadline()), remainingNanos(context.getDeadline()));
        if (nanos != Long.MAX_VALUE) {
            options = options.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
        }
        if (given.isWaitForReady()) {
            options = options.withWaitForReady();
        }
        if (given.getMaxInboundMessageSize() != null) {
            options = options.withMaxInboundMessageSize(given.getMaxInboundMessageSize());
        }
        if (given.getMaxOutboundMessageSize() != null) {
            options = options.withMaxOutboundMessageSize(given.getMaxOutboundMessageSize());
        }
        if (given.getOnReadyThreshold() != null) {
            options = options.withOnReadyThreshold(given.getOnReadyThreshold());
        }
        if (given.getCredentials() != null) {
            options =
                    options.withCallCredentials(new CredentialsAdapter(given.getCredentials(), method, given, context));
        }
        for (io.grpc.ClientStreamTracer.Factory tracers : given.getStreamTracerFactories()) {
            options = options.withStreamTracerFactory(TracerAdapter.factory(tracers, given));
        }
        return options;
    }

    private static long remainingNanos(io.grpc.@Nullable Deadline deadline) {
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    @Override
    public void start(Listener<R> listener, io.grpc.Metadata headers) {
        Events events = new Events(listener);
        context.addListener(events, Runnable::run);
        shaded.start(events, Conversions.toShaded(headers));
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

    private final class Events extends ClientCall.Listener<R> implements io.grpc.Context.CancellationListener {
        private final io.grpc.ClientCall.Listener<R> listener;

        Events(io.grpc.ClientCall.Listener<R> listener) {
            this.listener = listener;
        }

        @Override
        public void cancelled(io.grpc.Context cancelled) {
            shadedContext.cancel(Conversions.toShaded(io.grpc.Contexts.statusFromCancelled(cancelled))
                    .asException());
        }

        @Override
        public void onHeaders(Metadata headers) {
            context.run(() -> listener.onHeaders(Conversions.fromShaded(headers)));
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
        public void onClose(Status status, Metadata trailers) {
            context.removeListener(this);
            context.run(() -> listener.onClose(Conversions.fromShaded(status), Conversions.fromShaded(trailers)));
        }
    }
}
