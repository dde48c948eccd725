package dev.quoin.proxy.grpc.namespace;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/** Adds the prefix to the keys and the lock and election names of each request, and removes it from each response. */
public final class Namespace implements ClientInterceptor {
    private final ByteString prefix;
    private final PrefixedRequests requests;
    private final StrippedResponses responses;

    public Namespace(ByteString prefix) {
        this.prefix = prefix;
        requests = new PrefixedRequests(prefix);
        responses = new StrippedResponses(prefix);
    }

    boolean contains(ByteString key) {
        return key.startsWith(prefix);
    }

    @Override
    @SuppressWarnings("unchecked") // Both rewrite a message into one of the same class.
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(R response) {
                                super.onMessage((R) responses.rewrite(response));
                            }
                        },
                        headers);
            }

            @Override
            public void sendMessage(Q request) {
                super.sendMessage((Q) requests.rewrite(request));
            }
        };
    }
}
