package dev.quoin.proxy.grpc.call;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of calls in progress: requests that a hung member has not answered, and responses that a client has not
 * read. Past the limit of a connection, or of the proxy, new calls and large responses are refused.
 */
public final class MemoryBudget implements ServerInterceptor {
    private static final long TOTAL_BYTES_MAX = 256 << 20;
    private static final long CONNECTION_BYTES_MAX = 64 << 20;
    private static final int CALL_BYTES = 2 << 10;
    /** Smaller responses are always sent, so that the outcome of a write is not lost. */
    private static final int LARGE_BYTES = 4 << 10;

    private static final Status REFUSED = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
    private static final Status DROPPED = Status.UNAVAILABLE.withDescription(
            "grpc-proxy: the response was dropped because too many responses are unread");

    private final AtomicLong total = new AtomicLong();
    private final Map<Object, Long> byConnection = new ConcurrentHashMap<>();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        Account<Q, R> account = new Account<>(call);
        if (account.isExhausted()) {
            call.close(REFUSED, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        account.charge(CALL_BYTES);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(account, headers)) {
            @Override
            public void onMessage(Q request) {
                account.charge(size(request));
                super.onMessage(request);
            }

            @Override
            public void onCancel() {
                account.settle();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                account.settle();
                super.onComplete();
            }
        };
    }

    private static int size(@Nullable Object message) {
        return message instanceof MessageLite sized ? sized.getSerializedSize() : 0;
    }

    private final class Account<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private final Object connection;
        private long bytes;
        private boolean settled;
        private boolean dropped;

        Account(ServerCall<Q, R> call) {
            super(call);
            connection = Objects.requireNonNullElse(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), "");
        }

        boolean isExhausted() {
            return total.get() >= TOTAL_BYTES_MAX || byConnection.getOrDefault(connection, 0L) >= CONNECTION_BYTES_MAX;
        }

        synchronized void charge(long more) {
            if (!settled && more != 0) {
                bytes += more;
                total.addAndGet(more);
                byConnection.merge(connection, more, (used, added) -> used + added == 0 ? null : used + added);
            }
        }

        synchronized void settle() {
            charge(-bytes);
            settled = true;
        }

        /** Streams are paced by their client, so only single responses are counted. */
        @Override
        public void sendMessage(R response) {
            if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                dropped = size(response) > LARGE_BYTES && isExhausted();
                if (dropped) {
                    return;
                }
                charge(size(response));
            }
            super.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(dropped ? DROPPED : status, trailers);
        }
    }
}
