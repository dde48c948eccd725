package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import org.jspecify.annotations.Nullable;

/** Passes an outcome on to another reply; subclasses look at it first, and may turn a response into a refusal. */
public abstract class FilteredReply<T> implements Reply<T> {
    private final Reply<T> reply;

    protected FilteredReply(Reply<T> reply) {
        this.reply = reply;
    }

    /** Why the response must not be sent, or null. {@code response} is null if it is sent in pieces. */
    protected @Nullable MemberException succeeded(@Nullable T response) {
        return null;
    }

    /** The response to send, once it has not been refused. */
    protected T passed(T response) {
        return response;
    }

    /** The pieces to send, once they have not been refused. */
    protected <P> Pieces<P> passedInPieces(Pieces<P> pieces) {
        return pieces;
    }

    /** The failure to send. */
    protected MemberException failure(MemberException failure) {
        return failure;
    }

    @Override
    public final void done(T response) {
        MemberException refusal = succeeded(response);
        if (refusal == null) {
            reply.done(passed(response));
            return;
        }
        if (response instanceof Pieces<?> pieces) {
            pieces.close();
        }
        failed(refusal);
    }

    @Override
    public final void doneInPieces(int bytes, Pieces<ByteString> pieces) {
        MemberException refusal = succeeded(null);
        if (refusal == null) {
            reply.doneInPieces(bytes, passedInPieces(pieces));
        } else {
            pieces.close();
            failed(refusal);
        }
    }

    @Override
    public final boolean reserve(long bytes) {
        return reply.reserve(bytes);
    }

    @Override
    public final boolean prefersPieces(long bytes) {
        return reply.prefersPieces(bytes);
    }

    @Override
    public final void failed(MemberException failure) {
        reply.failed(failure(failure));
    }

    @Override
    public final long nanosLeft() {
        return reply.nanosLeft();
    }
}
