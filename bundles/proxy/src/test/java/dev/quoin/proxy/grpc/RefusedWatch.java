package dev.quoin.proxy.grpc;

import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/** Ends the first watch stream with a status, and passes all other calls on. */
final class RefusedWatch implements ClientInterceptor {
    private final AtomicBoolean refused = new AtomicBoolean();
    private final Status status;

    RefusedWatch(Status status) {
        this.status = status;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (!WatchGrpc.SERVICE_NAME.equals(method.getServiceName()) || refused.getAndSet(true)) {
            return next.newCall(method, options);
        }
        return new ClientCall<>() {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                Objects.requireNonNull(options.getExecutor()).execute(() -> listener.onClose(status, new Metadata()));
            }

            @Override
            public void request(int messages) {}

            @Override
            public void cancel(String message, Throwable cause) {}

            @Override
            public void halfClose() {}

            @Override
            public void sendMessage(Q message) {}
        };
    }
}
