package dev.quoin.proxy.grpc.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;

/** Forwards a call that has one request. The next response is read from the cluster only when the client can take it. */
public final class Forwarder<Q, R> implements ServerCallHandler<Q, R> {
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
            paused.set(true);
            resume();
        }

        void resume() {
            if (front.isReady() && paused.compareAndSet(true, false)) {
                back.request(1);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            front.close(status, new Metadata());
        }
    }
}
