package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;

/**
 * The reply to a write that has been applied. If reading its response fails, the error's code and text are changed, because
 * clients take "too many requests" or "compacted" to mean that nothing was written.
 */
public record AppliedReply<T>(Reply<T> reply) implements Reply<T> {

    @Override
    public void done(T response) {
        reply.done(response);
    }

    @Override
    public void failed(MemberException failure) {
        reply.failed(MemberException.responseLost(failure.text()));
    }

    @Override
    public long nanosLeft() {
        return reply.nanosLeft();
    }

    @Override
    public boolean reserve(long bytes) {
        return reply.reserve(bytes);
    }

    @Override
    public boolean prefersPieces(long bytes) {
        return reply.prefersPieces(bytes);
    }

    @Override
    public void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        reply.doneInPieces(bytes, new AppliedPieces(pieces));
    }

    private record AppliedPieces(Pieces<ByteString> pieces) implements Pieces<ByteString> {
        @Override
        public void next(Reply<ByteString> piece) {
            pieces.next(new AppliedReply<>(piece));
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
            return true;
        }

        @Override
        public void close() {
            pieces.close();
        }
    }
}
