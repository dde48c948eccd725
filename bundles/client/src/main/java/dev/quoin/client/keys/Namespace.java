package dev.quoin.client.keys;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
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

    public ByteString prefix() {
        return prefix;
    }

    /** Moves a watch into the namespace, for a stream that does not pass this interceptor. */
    public WatchCreateRequest add(WatchCreateRequest request) {
        return prefix.isEmpty() ? request : requests.watch(request);
    }

    /** Removes the namespace from a response of such a watch. */
    public WatchResponse remove(WatchResponse response) {
        return prefix.isEmpty() ? response : (WatchResponse) responses.rewrite(response);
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
