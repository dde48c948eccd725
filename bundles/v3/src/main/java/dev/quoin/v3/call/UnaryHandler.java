package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Answers calls of one request and one response. */
final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    /** A response up to this size is not counted: its call takes more memory than it does. */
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
            super(call, headers, slot, loops.current(), ResponseBudget.SHARED);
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
            boolean goesInPieces = bytes > budget.wholeBytesMax() && MessageWriter.supported(call);
            return !goesInPieces && account().reserve(bytes);
        }

        @Override
        public void done(R response) {
            loop.run(() -> guarded(() -> send(response)));
        }

        @Override
        public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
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
                if (bytes > budget.wholeBytesMax() && MessageWriter.supported(call)) {
                    sendLarge(message);
                    return;
                }
                account().hold(bytes);
                account().awaitsClient(true);
            }
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            end(Status.OK);
        }

        /** A list of leases or of a lease's keys, say, which the member has built without asking for memory. */
        private void sendLarge(MessageLite message) {
            if (account().hasRoom()) {
                send(message.getSerializedSize(), new OnePiece(message));
            } else {
                end(NO_MEMORY);
            }
        }

        private void send(int bytes, Pieces<ByteString> pieces) {
            if (ended()) {
                pieces.close();
                return;
            }
            flow(pieces, new PieceFlow.Sink<>() {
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
            });
        }

        private void logged(@Nullable R response) {
            if (member != null && request != null) {
                RequestStats.ended(member, call, request, response, began);
            }
        }
    }

    private static final class OnePiece implements Pieces<ByteString> {
        private @Nullable MessageLite message;

        OnePiece(MessageLite message) {
            this.message = message;
        }

        @Override
        public void next(Reply<ByteString> piece) {
            ByteString bytes = Objects.requireNonNull(message).toByteString();
            message = null;
            piece.done(bytes);
        }

        @Override
        public boolean finished() {
            return message == null;
        }

        @Override
        public void close() {}
    }
}
