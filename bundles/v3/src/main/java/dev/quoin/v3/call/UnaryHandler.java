package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Answers calls of one request and one response. */
final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    /** A response up to this size is covered by the charge of its call. */
    private static final int UNCOUNTED_BYTES_MAX = 1024;

    private final MemberSlot slot;
    private final EventLoops<EventLoop> loops;
    private final UnaryMethod<Q, R> method;

    UnaryHandler(MemberSlot slot, EventLoops<EventLoop> loops, UnaryMethod<Q, R> method) {
        this.slot = slot;
        this.loops = loops;
        this.method = method;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        // A second request is asked for, so that a client that sends two is noticed.
        call.request(2);
        return new Call(call, headers);
    }

    private final class Call extends ResponseCall<Q, R> implements Reply<R> {
        private @Nullable Q request;
        private @Nullable Member member;
        private long began;

        Call(ServerCall<Q, R> call, Metadata headers) {
            super(call, headers, slot, loops.current());
        }

        @Override
        void begin(Member present, Q whole) throws MemberException {
            began = System.nanoTime();
            member = present;
            request = whole;
            method.call(present, caller, whole, this);
        }

        @Override
        public boolean reserve(long bytes) {
            return !prefersPieces(bytes) && responseMemory().trySet(bytes);
        }

        @Override
        public boolean prefersPieces(long bytes) {
            return bytes > wholeBytesMax() && MessageWriter.supported(call);
        }

        @Override
        public void done(R response) {
            loop.run(() -> guarded(() -> send(response)));
            answered();
        }

        @Override
        public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
            answered();
            if (!MessageWriter.supported(call)) {
                Reply.super.doneInPieces(bytes, pieces);
                return;
            }
            loop.run(() -> guarded(() -> {
                logged(null);
                send(bytes, pieces);
            }));
        }

        @Override
        public void failed(MemberException reason) {
            answered();
            loop.run(() -> {
                logged(null);
                end(Statuses.of(reason));
            });
        }

        private void send(R response) {
            logged(response);
            if (ended()) {
                return;
            }
            if (response instanceof MessageLite message && message.getSerializedSize() > UNCOUNTED_BYTES_MAX) {
                int bytes = message.getSerializedSize();
                Charge memory = responseMemory();
                if (MessageWriter.supported(call)) {
                    if (bytes > wholeBytesMax() || !memory.trySet(bytes)) {
                        sendOrRefuse(message);
                        return;
                    }
                    // A whole response is copied into direct memory, which the caches of values share.
                    if (bytes > PieceFlow.READY_BYTES
                            && memory.budget().used() > memory.budget().limit() / 4) {
                        sendInParts(message);
                        return;
                    }
                }
                // The endpoint charges it from here on.
                memory.close();
            }
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            end(Status.OK);
        }

        /**
         * For what the member has built without asking for memory: a list of leases, a role, a previous value. The outcome of a
         * write cannot be asked for again, so it is given up only when the budget is overdrawn.
         */
        private void sendOrRefuse(MessageLite message) {
            Charge memory = responseMemory();
            boolean mayWrite = message instanceof PutResponse
                    || message instanceof DeleteRangeResponse
                    || message instanceof TxnResponse;
            if (memory.hasRoom() || (mayWrite && !memory.isOverdrawn())) {
                sendInParts(message);
            } else {
                Status refusal = noMemory();
                end(mayWrite ? refusal.withDescription(refusal.getDescription() + Charge.RESPONSE_DROPPED) : refusal);
            }
        }

        private void sendInParts(MessageLite message) {
            int bytes = message.getSerializedSize();
            responseMemory().set(bytes);
            flow(new NoMorePieces(), sink(bytes)).done(message.toByteString());
        }

        private void send(int bytes, Pieces<ByteString> pieces) {
            if (ended()) {
                pieces.close();
                return;
            }
            flow(pieces, sink(bytes)).next();
        }

        private PieceFlow.Sink<ByteString> sink(int bytes) {
            return new PieceFlow.Sink<>() {
                /** Null before the first piece: a call that gets no turn is refused before its message has begun. */
                private @Nullable MessageWriter writer;

                @Override
                public int add(ByteString piece) {
                    if (writer == null) {
                        call.sendHeaders(new Metadata());
                        writer = new MessageWriter(call, bytes);
                    }
                    writer.add(piece);
                    return piece.size();
                }

                @Override
                public boolean write() {
                    return writer == null || writer.write();
                }
            };
        }

        private void logged(@Nullable R response) {
            if (member != null && request != null) {
                RequestStats.ended(member, call, request, response, began);
            }
        }
    }

    private static final class NoMorePieces implements Pieces<ByteString> {
        @Override
        public void next(Reply<ByteString> piece) {
            throw new IllegalStateException("the response is complete");
        }

        @Override
        public boolean finished() {
            return true;
        }

        @Override
        public void close() {}
    }
}
