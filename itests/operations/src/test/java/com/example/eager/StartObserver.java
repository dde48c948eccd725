package com.example.eager;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Member;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** Tells whether the last member was free to open its directory at the moment when it appeared. */
public final class StartObserver implements HttpHandler {
    private final List<BooleanSupplier> conditions = new CopyOnWriteArrayList<>();
    private volatile boolean free;

    public void bindCondition(BooleanSupplier condition) {
        conditions.add(condition);
    }

    public void unbindCondition(BooleanSupplier condition) {
        conditions.remove(condition);
    }

    public void bindMember(Member member) {
        free = conditions.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        responder.respond(200, "text/plain", free ? "free" : "waiting");
    }
}
