package dev.quoin.proxy.grpc.call;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Forwards a call that has one request. The next response is read from the cluster only when the client can take it. */
public final class Forwarder<Q, R> implements ServerCallHandler<Q, R> {
    /** What the cluster may send of a stream that is not being read: the transport's window. */
    private static final int WINDOW_BYTES = 1 << 20;

    private final Channel cluster;

    public Forwarder(Channel cluster) {
        this.cluster = cluster;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> front, Metadata headers) {
        Caller caller = Caller.of(headers);
        ClientCall<Q, R> back = caller.newCall(cluster, front.getMethodDescriptor(), CallOptions.DEFAULT);
        Responses responses = new Responses(front, back);
        back.start(responses, caller.headers());
        back.request(front.getMethodDescriptor().getType().serverSendsOneMessage() ? 2 : 1);
        front.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                back.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                back.halfClose();
            }

            @Override
            public void onReady() {
                responses.resume();
            }

            @Override
            public void onCancel() {
                back.cancel("the client cancelled the call", null);
            }
        };
    }

    private final class Responses extends ClientCall.Listener<R> {
        private final ServerCall<Q, R> front;
        private final ClientCall<Q, R> back;
        private final AtomicBoolean paused = new AtomicBoolean();
        private final Charge unread = CallContext.memory().child(Charge.Kind.RESPONSE);
        private volatile @Nullable Status refusal;

        Responses(ServerCall<Q, R> front, ClientCall<Q, R> back) {
            this.front = front;
            this.back = back;
        }

        @Override
        public void onHeaders(Metadata headers) {
            front.sendHeaders(new Metadata());
        }

        @Override
        public void onMessage(R response) {
            front.sendMessage(response);
            boolean stream = !front.getMethodDescriptor().getType().serverSendsOneMessage();
            if (stream && !front.isReady() && !unread.tryExtend(WINDOW_BYTES - unread.bytes())) {
                refusal = Status.UNAVAILABLE.withDescription(unread.refusal(0));
                back.cancel("no memory for the responses", null);
                return;
            }
            paused.set(true);
            resume();
        }

        void resume() {
            if (front.isReady() && paused.compareAndSet(true, false)) {
                unread.set(0);
                back.request(1);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            unread.close();
            front.close(Objects.requireNonNullElse(refusal, status), new Metadata());
        }
    }
}
