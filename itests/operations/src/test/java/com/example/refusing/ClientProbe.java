package com.example.refusing;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Calls the member through the client service, and answers with the status of each call. */
public final class ClientProbe implements HttpHandler {
    private volatile @Nullable Client bound;

    public void bind(Client client) {
        bound = client;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        new Thread(() -> responder.respond(200, "text/plain", outcomes(Objects.requireNonNull(bound)))).start();
    }

    private static String outcomes(Client client) {
        try (Lease lease = client.lease(Duration.ofMinutes(1)).join()) {
            return outcome("get", client.get("k"))
                    + outcome("put", client.put("k", "v"))
                    + outcome("delete", client.delete("k"))
                    + outcome(
                            "watch",
                            client.watch(Keys.watchOfPrefix(Keys.of("k")).build(), events -> {})
                                    .created())
                    + outcome("lock", client.lock("k", lease))
                    + outcome("campaign", client.election("k").campaign(lease, Keys.of("v")));
        }
    }

    private static String outcome(String name, CompletableFuture<?> call) {
        Status status = call.handle((result, failure) -> failure == null ? Status.OK : Status.fromThrowable(failure))
                .join();
        return name + " " + status.getCode() + ": " + status.getDescription() + "\n";
    }
}
