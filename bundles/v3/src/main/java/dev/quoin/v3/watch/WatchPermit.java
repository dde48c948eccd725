package dev.quoin.v3.watch;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.v3.call.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the member's decision on a create request to the stream's event loop: the refusal, or null if the request is
 * permitted.
 */
record WatchPermit(EventLoop loop, BooleanSupplier ended, Consumer<@Nullable MemberException> decided)
        implements Reply<WatchCreateRequest> {
    /** A refusal as Go prints it, which is what etcd's clients look for; null for a failure that ends the stream. */
    static @Nullable String cancelReason(MemberException refusal) {
        String code =
                switch (refusal.code()) {
                    case PERMISSION_DENIED -> "PermissionDenied";
                    case UNAUTHENTICATED -> "Unauthenticated";
                    case INVALID_ARGUMENT -> "InvalidArgument";
                    case RESOURCE_EXHAUSTED -> "ResourceExhausted";
                    default -> null;
                };
        return code == null ? null : "rpc error: code = " + code + " desc = " + refusal.text();
    }

    @Override
    public long nanosLeft() {
        return ended.getAsBoolean() ? 0 : Long.MAX_VALUE;
    }

    @Override
    public void done(WatchCreateRequest request) {
        loop.run(() -> decided.accept(null));
    }

    @Override
    public void failed(MemberException failure) {
        loop.run(() -> decided.accept(failure));
    }
}
