package dev.quoin.proxy.grpc;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.gocompat.net.Address;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.host.Network;
import dev.quoin.proxy.http.HttpBackends;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** {@code /metrics} of the proxy, which as in etcd shows the metrics of a member: the first one that answers. */
final class MemberMetricsHandler implements HttpHandler {
    private static final int PAGE_BYTES_MAX = 8 << 20;
    private static final int SCRAPES_MAX = 16;
    private static final int DIAL_MILLIS_MAX = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Client cluster;
    private final HttpBackends members;
    private final String defaultScheme;
    private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);

    MemberMetricsHandler(Client cluster, Network network, @Nullable ClientTls tls) {
        this.cluster = cluster;
        members = new HttpBackends(
                network, tls == null ? ClientTls.system() : tls, new HttpBackends.Timeouts(DIAL_MILLIS_MAX, 0, 0));
        defaultScheme = tls == null ? "http" : "https";
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        if (!scrapes.tryAcquire()) {
            responder.respond(429, "text/plain; charset=utf-8", "Too many requests\n");
            return;
        }
        CompletableFuture<byte[]> page = CompletableFuture.failedFuture(new IOException("no endpoint"));
        for (String endpoint : cluster.endpoints()) {
            page = page.exceptionallyCompose(failure -> fetch(endpoint));
        }
        Futures.onDone(page, (body, failure) -> {
            scrapes.release();
            if (failure == null) {
                responder.respond(200, Map.of("Content-Type", "text/plain; version=0.0.4"), body);
            } else {
                responder.respond(500, "text/plain; charset=utf-8", "Internal server error\n");
            }
        });
    }

    private CompletableFuture<byte[]> fetch(String endpoint) {
        try {
            MemberUrl url =
                    MemberUrl.parse(Address.parse(endpoint, defaultScheme).toString());
            return url.isFile()
                    ? CompletableFuture.failedFuture(new IOException("metrics are not read from a Unix socket"))
                    : members.get(url, "/metrics", PAGE_BYTES_MAX, TIMEOUT);
        } catch (URISyntaxException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
