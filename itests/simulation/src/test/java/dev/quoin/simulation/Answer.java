package dev.quoin.simulation;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.concurrent.CompletableFuture;

/** A member's reply to one request, as a future. */
final class Answer<T> extends CompletableFuture<T> implements Reply<T> {

    @Override
    public void done(T response) {
        complete(response);
    }

    @Override
    public void failed(MemberException failure) {
        completeExceptionally(failure);
    }
}
