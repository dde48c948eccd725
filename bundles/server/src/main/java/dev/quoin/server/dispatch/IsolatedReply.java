package dev.quoin.server.dispatch;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;

/** Wraps another bundle's reply, so that its exceptions do not reach the member's threads. */
class IsolatedReply<T> implements Reply<T> {
    private final Scope scope;
    private final Reply<T> reply;

    IsolatedReply(Scope scope, Reply<T> reply) {
        this.scope = scope;
        this.reply = reply;
    }

    /** A reply for a response in pieces, whose pieces have isolated replies too. */
    static <T> Reply<Pieces<T>> ofPieces(Scope scope, Reply<Pieces<T>> reply) {
        return new IsolatedReply<>(scope, reply) {
            @Override
            public void done(Pieces<T> pieces) {
                deliver(pieces, () -> reply.done(new IsolatedPieces<>(scope, pieces)));
            }
        };
    }

    @Override
    public void done(T response) {
        if (!scope.run(() -> reply.done(response))) {
            undelivered();
        }
    }

    @Override
    public final void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        deliver(pieces, () -> reply.doneInPieces(bytes, new IsolatedPieces<>(scope, pieces)));
    }

    @Override
    public final void failed(MemberException failure) {
        scope.run(() -> reply.failed(failure));
    }

    @Override
    public final long nanosLeft() {
        return scope.call(reply::nanosLeft, 0L);
    }

    @Override
    public final boolean reserve(long bytes) {
        return scope.call(() -> reply.reserve(bytes), false);
    }

    @Override
    public final boolean prefersPieces(long bytes) {
        return scope.call(() -> reply.prefersPieces(bytes), false);
    }

    final void deliver(Pieces<?> pieces, Runnable delivery) {
        if (!scope.run(delivery)) {
            pieces.close();
            undelivered();
        }
    }

    /** Fails the reply after it threw on a response, so that the client does not wait for ever. */
    final void undelivered() {
        failed(new MemberException(EtcdError.Code.INTERNAL, "failed to deliver the response; see the member's log"));
    }

    private record IsolatedPieces<T>(Scope scope, Pieces<T> pieces) implements Pieces<T> {
        @Override
        public void next(Reply<T> piece) {
            pieces.next(new IsolatedReply<>(scope, piece) {
                @Override
                public void done(T response) {
                    deliver(pieces, () -> piece.done(response));
                }
            });
        }

        @Override
        public boolean finished() {
            return pieces.finished();
        }

        @Override
        public long decodedBytes() {
            return pieces.decodedBytes();
        }

        @Override
        public boolean applied() {
            return pieces.applied();
        }

        @Override
        public void close() {
            pieces.close();
        }
    }
}
