package dev.quoin.v2.store;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A reply of the member's as a future. */
public final class FutureReply<T> implements Reply<T> {

    private final CompletableFuture<T> future = new CompletableFuture<>();

    private FutureReply() {}

    /** Makes a call with a reply, and returns its outcome. */
    public static <T> CompletableFuture<T> of(Consumer<Reply<T>> call) {
        FutureReply<T> reply = new FutureReply<>();
        call.accept(reply);
        return reply.future;
    }

    @Override
    public void done(T response) {
        future.complete(response);
    }

    @Override
    public void failed(MemberException failure) {
        future.completeExceptionally(failure);
    }
}
