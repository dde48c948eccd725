package dev.quoin.v3.call;

import com.google.protobuf.MessageLite;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.Statuses;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/** Answers calls of one request and a stream of responses, each of which is read when the connection has taken the last. */
final class StreamHandler<Q, R extends MessageLite> implements ServerCallHandler<Q, R> {
    private final MemberSlot slot;
    private final EventLoops<EventLoop> loops;
    private final UnaryMethod<Q, Pieces<R>> method;

    StreamHandler(MemberSlot slot, EventLoops<EventLoop> loops, UnaryMethod<Q, Pieces<R>> method) {
        this.slot = slot;
        this.loops = loops;
        this.method = method;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        call.request(2);
        return new Call(call, headers);
    }

    private final class Call extends ResponseCall<Q, R> implements Reply<Pieces<R>>, PieceFlow.Sink<R> {
        private boolean headersSent;

        Call(ServerCall<Q, R> call, Metadata headers) {
            super(call, headers, slot, loops.current());
        }

        @Override
        void begin(Member member, Q request) throws MemberException {
            method.call(member, caller, request, this);
        }

        @Override
        public void done(Pieces<R> pieces) {
            answered();
            loop.run(() -> guarded(() -> {
                if (ended()) {
                    pieces.close();
                } else {
                    flow(pieces, this).next();
                }
            }));
        }

        @Override
        public void failed(MemberException failure) {
            answered();
            loop.run(() -> end(Statuses.of(failure)));
        }

        @Override
        public int add(R response) {
            if (!headersSent) {
                headersSent = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(response);
            return response.getSerializedSize();
        }

        @Override
        public boolean write() {
            return true;
        }
    }
}
