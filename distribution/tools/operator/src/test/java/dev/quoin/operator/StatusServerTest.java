package dev.quoin.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.operator.runtime.Metrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StatusServerTest {
    @Test
    void turnsAwayRequestsBeyondItsLimitAndThoseOfWebPages() throws Exception {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        HttpServer server = StatusServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), new Metrics(), ready::join);
        try {
            HttpClient client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/readyz"))
                    .build();
            List<CompletableFuture<Integer>> codes = Stream.generate(
                            () -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                                    .handle((response, failure) -> failure == null ? response.statusCode() : 0))
                    .limit(StatusServer.THREADS + StatusServer.WAITING_REQUESTS_MAX + 1)
                    .toList();
            assertThat(CompletableFuture.anyOf(codes.toArray(CompletableFuture<?>[]::new))
                            .get(1, TimeUnit.MINUTES))
                    .isEqualTo(0);
            ready.complete(true);
            assertThat(codes.stream().map(CompletableFuture::join))
                    .containsOnly(0, 200)
                    .containsOnlyOnce(0);

            HttpRequest ofPage = HttpRequest.newBuilder(request.uri())
                    .header("Origin", "https://page.example")
                    .build();
            assertThat(client.send(ofPage, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(403);
        } finally {
            ready.complete(true);
            server.stop(0);
            ((ExecutorService) server.getExecutor()).shutdownNow();
        }
    }
}
