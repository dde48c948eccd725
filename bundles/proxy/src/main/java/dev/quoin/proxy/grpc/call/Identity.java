package dev.quoin.proxy.grpc.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/** The credentials that a client sent. Whatever the proxy caches or shares is keyed by them. Also adds them to calls. */
public record Identity(String token, String authorization) implements ClientInterceptor {
    public static final Identity ANONYMOUS = new Identity("", "");

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    static Identity of(Metadata headers) {
        return new Identity(first(headers, TOKEN), first(headers, AUTHORIZATION));
    }

    static String first(Metadata headers, Metadata.Key<String> key) {
        Iterable<String> values = headers.getAll(key);
        return values == null ? "" : values.iterator().next();
    }

    void addTo(Metadata headers) {
        if (!token.isEmpty()) {
            headers.put(TOKEN, token);
        }
        if (!authorization.isEmpty()) {
            headers.put(AUTHORIZATION, authorization);
        }
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                addTo(headers);
                super.start(listener, headers);
            }
        };
    }

    @Override
    public String toString() {
        return equals(ANONYMOUS) ? "anonymous" : "authenticated";
    }
}
