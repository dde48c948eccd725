package com.example.broken;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import java.util.concurrent.CompletableFuture;

/** Throws at a put, and answers nothing else until it has been deactivated. */
public final class BrokenFilter implements RequestFilter {
    private final CompletableFuture<Boolean> deactivated = new CompletableFuture<>();

    @Override
    public void check(FilteredRequest request) {
        if (request.method().equals("Put")) {
            throw new NoClassDefFoundError("com/example/Gone");
        }
        deactivated.join();
    }

    public void deactivate() {
        deactivated.complete(true);
    }
}
