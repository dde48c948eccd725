package dev.quoin.deploy.remote;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.concurrent.CompletableFuture;

/** Completes a future with the outcome of a request to the member. */
record FutureReply<T>(CompletableFuture<T> result) implements Reply<T> {
    @Override
    public void done(T response) {
        result.complete(response);
    }

    @Override
    public void failed(MemberException failure) {
        result.completeExceptionally(failure);
    }
}
