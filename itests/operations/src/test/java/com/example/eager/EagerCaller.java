package com.example.eager;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.operations.Operations;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Uses each service in the thread that registers it, and lists the outcomes. */
public final class EagerCaller implements HttpHandler {
    private final List<String> outcomes = new CopyOnWriteArrayList<>();

    public void bindChannel(Channel channel, Map<String, Object> properties) {
        String outcome = "OK";
        try {
            var unused = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .status(StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            outcome = e.getMessage();
        }
        outcomes.add(properties.get("quoin.role") + " " + outcome);
    }

    public void bindOperations(Operations operations) {
        outcomes.add("operations " + (operations.member().ready() ? "OK" : "not ready"));
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        responder.respond(200, "text/plain", outcomes.size() + " calls\n" + String.join("\n", outcomes));
    }
}
