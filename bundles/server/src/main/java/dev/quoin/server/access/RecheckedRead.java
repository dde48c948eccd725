package dev.quoin.server.access;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Checks a read again before its response leaves: it may have seen data written after the caller lost its permission. A response
 * in pieces also ends when the permission is lost later.
 */
final class RecheckedRead<T> extends FilteredReply<T> {
    private final AuthorizationFilter filter;
    private final Call call;
    private final AuthState admitted;

    RecheckedRead(AuthorizationFilter filter, Call call, AuthState admitted, Reply<T> reply) {
        super(reply);
        this.filter = filter;
        this.call = call;
        this.admitted = admitted;
    }

    @Override
    protected @Nullable MemberException succeeded(@Nullable T response) {
        return filter.recheck(call, admitted);
    }

    @Override
    @SuppressWarnings("unchecked") // pieces are replaced by pieces of the same type
    protected T passed(T response) {
        return response instanceof Pieces<?> pieces ? (T) passedInPieces(pieces) : response;
    }

    @Override
    protected <P> Pieces<P> passedInPieces(Pieces<P> pieces) {
        return LongResponse.begin(filter.permit(call.caller()), call.requirement())
                .of(pieces);
    }
}
