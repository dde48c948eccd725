package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.Refusals;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Answers calls of one request and one response. */
final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    /** A response up to this size is covered by the charge of its call. */
    private static final Threshold UNCOUNTED_BYTES_MAX = Threshold.bytes("uncharged-response", 1024);

    /** A larger response that is built whole tends to reach the old generation, which costs more than sending it in pieces. */
    private static final Threshold SHORT_LIVED_BYTES_MAX = Threshold.bytes("preferred-pieces", 4 << 20);

    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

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
        private final boolean fromGo;
        private @Nullable Q request;
        private @Nullable Member member;
        private long began;

        Call(ServerCall<Q, R> call, Metadata headers) {
            super(call, headers, slot, loops.current());
            String agent = headers.get(USER_AGENT);
            this.fromGo = agent != null && agent.contains("grpc-go/");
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
            return (bytes <= wholeBytesMax() || !MessageWriter.supported(call))
                    && responseMemory().trySet(charge(bytes));
        }

        private long charge(long bytes) {
            return MessageWriter.supported(call) ? bytes : WholeMessage.charge(bytes);
        }

        @Override
        public boolean prefersPieces(long bytes) {
            return bytes > Math.min(SHORT_LIVED_BYTES_MAX.get(), wholeBytesMax()) && MessageWriter.supported(call);
        }

        @Override
        public void done(R response) {
            loop.run(() -> guarded(() -> send(response)));
            answered();
        }

        @Override
        public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
            answered();
            boolean whole = !MessageWriter.supported(call);
            long kept = charge(Math.max(bytes, pieces.decodedBytes()));
            if (whole && !responseMemory().couldHold(kept)) {
                Reply.super.doneInPieces(bytes, pieces);
                return;
            }
            loop.run(() -> guarded(() -> {
                logged(null);
                if (ended()) {
                    pieces.close();
                } else {
                    flow(pieces, whole ? new WholeMessage<>(call, bytes, kept) : sink(bytes))
                            .next();
                }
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
            if (!(response instanceof MessageLite message)
                    || message.getSerializedSize() <= UNCOUNTED_BYTES_MAX.get()) {
                sendWhole(response);
                return;
            }
            int bytes = message.getSerializedSize();
            Charge memory = responseMemory();
            // A write's response is never refused, because the client cannot ask for it again. The member has already
            // reserved memory for a large one.
            if (bytes <= MemoryBudget.SMALL_BYTES || mayWrite(message) || !memory.couldHold(charge(bytes))) {
                memory.set(Math.max(memory.bytes(), charge(bytes)));
            } else if (charge(bytes) > memory.bytes() && !memory.trySet(charge(bytes))) {
                sendLater(response, message);
                return;
            }
            sendCharged(response, message);
        }

        /**
         * Sends a response once there is memory for it. This serves reads that the member answers without reserving memory,
         * such as a list of leases or a role.
         */
        private void sendLater(R response, MessageLite message) {
            int bytes = message.getSerializedSize();
            Charge waiting = waitingMemory();
            if (!waiting.tryAdd(bytes)) {
                end(Status.RESOURCE_EXHAUSTED.withDescription(Refusals.reason(waiting, 0)));
                return;
            }
            whenCharged(charge(bytes), () -> {
                waiting.close();
                if (!ended()) {
                    sendCharged(response, message);
                }
            });
        }

        private void sendCharged(R response, MessageLite message) {
            int bytes = message.getSerializedSize();
            MemoryBudget budget = responseMemory().budget();
            // A whole response is copied into direct memory, which the caches of values share.
            boolean inParts = bytes > wholeBytesMax()
                    || (bytes > PieceFlow.READY_BYTES.get() && budget.used() > budget.limit() / 4)
                    || (bytes > MemoryBudget.SMALL_BYTES && budget.isShort());
            if (inParts && MessageWriter.supported(call)) {
                flow(new NoMorePieces(), sink(bytes)).done(message.toByteString());
                return;
            }
            sendWhole(response);
            // The endpoint or the gateway charges it from here on.
            responseMemory().close();
        }

        private void sendWhole(R response) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            end(Status.OK);
        }

        private PieceFlow.Sink<ByteString> sink(int bytes) {
            return new PieceFlow.Sink<>() {
                /** Null before the first piece. */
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

                /**
                 * grpc-go reports any status inside a message as {@code INTERNAL}. etcd's client repeats every call that was
                 * reset, so a call that may have written must not be.
                 */
                @Override
                public boolean retriesOnlyAfterReset() {
                    return writer != null && request instanceof RangeRequest && fromGo;
                }

                @Override
                public long bytesLeft() {
                    return bytes;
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

    private static boolean mayWrite(MessageLite response) {
        return response instanceof PutResponse
                || response instanceof DeleteRangeResponse
                || response instanceof TxnResponse;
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
