package dev.quoin.server.access.filter;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Takes a deployment's sample request through the filters, and tells a refusal from a failure. */
final class SampleReply implements Reply<Object> {
    private final CompletableFuture<Optional<String>> result = new CompletableFuture<>();
    private final Passage passage;

    SampleReply(FilterChain chain, ClientRequest request) {
        passage = new Passage(chain, request, this, () -> done(request));
        passage.sample = true;
    }

    CompletableFuture<Optional<String>> send() {
        passage.proceed();
        return result;
    }

    @Override
    public void done(Object request) {
        result.complete(Optional.empty());
    }

    @Override
    public void failed(MemberException failure) {
        if (passage.refused) {
            result.complete(Optional.of(failure.text()));
        } else {
            result.completeExceptionally(failure);
        }
    }
}
