package dev.quoin.compat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/** Sends a token, which can be changed, with every call that starts. */
public final class Credentials implements ClientInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private volatile String token;

    /** The empty string sends none. */
    public Credentials(String token) {
        this.token = token;
    }

    public void use(String other) {
        token = other;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                if (!token.isEmpty()) {
                    headers.put(TOKEN, token);
                }
                super.start(listener, headers);
            }
        };
    }
}
