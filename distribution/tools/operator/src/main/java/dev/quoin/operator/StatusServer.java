package dev.quoin.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.common.browser.WebPages;
import dev.quoin.operator.runtime.Metrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Serves {@code /readyz} and {@code /metrics}. A request beyond the limits has its connection closed. */
final class StatusServer {
    static final int THREADS = 4;
    static final int WAITING_REQUESTS_MAX = 32;

    private StatusServer() {}

    static HttpServer start(InetSocketAddress address, Metrics metrics, BooleanSupplier ready) throws IOException {
        HttpServer server = HttpServer.create(address, 0);
        server.setExecutor(new ThreadPoolExecutor(
                THREADS, THREADS, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_REQUESTS_MAX)));
        server.createContext("/", exchange -> {
            var page = WebPages.NONE.refusal(new WebPages.Request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    exchange.getProtocol(),
                    exchange.getRequestHeaders()::getFirst,
                    false));
            if (page.isPresent()) {
                reply(exchange, 403, page.get().text() + "\n");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> reply(exchange, 200, metrics.text());
                case "/readyz" -> {
                    boolean ok = ready.getAsBoolean();
                    reply(exchange, ok ? 200 : 500, ok ? "ok\n" : "not ready\n");
                }
                default -> reply(exchange, 404, "404 page not found\n");
            }
        });
        server.start();
        return server;
    }

    private static void reply(HttpExchange exchange, int code, String text) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : text.getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(code, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
