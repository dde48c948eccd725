package com.example.guard;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.util.Map;

/** Is active while its framework leads a singleton group, and answers with the fencing token. */
public final class Leader implements HttpHandler {
    private volatile String answer = "";

    public void bind(Map<String, Object> condition) {
        answer = "leads with " + condition.get("quoin.singleton.token");
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        responder.respond(200, "text/plain", answer);
    }
}
