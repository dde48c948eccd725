package dev.quoin.ctl.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.store.Point;
import dev.quoin.common.browser.WebPages;
import dev.quoin.common.prometheus.MetricsText;
import dev.quoin.ctl.CommandException;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/** An archiver's metrics in Prometheus's text format. */
final class ArchiverMetrics {

    private ArchiverMetrics() {}

    static Closeable serve(String address, Archiver archiver) throws CommandException {
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("jdk.httpserver.maxConnections", "64");
        long started = System.currentTimeMillis();
        try {
            HostAndPort parts = HostAndPort.fromString(address);
            if (!parts.hasPort()) {
                throw new CommandException("--metrics-address must be HOST:PORT, not " + address);
            }
            HttpServer server = HttpServer.create(
                    parts.getHost().isEmpty()
                            ? new InetSocketAddress(parts.getPort())
                            : new InetSocketAddress(parts.getHost(), parts.getPort()),
                    0);
            server.createContext("/metrics", exchange -> {
                try (exchange) {
                    var refusal = WebPages.NONE.refusal(new WebPages.Request(
                            exchange.getRequestMethod(),
                            exchange.getRequestURI().toString(),
                            exchange.getProtocol(),
                            exchange.getRequestHeaders()::getFirst,
                            false));
                    byte[] page = refusal.map(WebPages.Refusal::text)
                            .orElseGet(() -> page(archiver.state(), started))
                            .getBytes(UTF_8);
                    exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                    exchange.sendResponseHeaders(refusal.isPresent() ? 403 : 200, page.length);
                    exchange.getResponseBody().write(page);
                }
            });
            server.start();
            return () -> server.stop(0);
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandException(
                    "cannot listen on " + address + ": " + e.getMessage() + "; give another --metrics-address", e);
        }
    }

    private static String page(Archiver.State state, long started) {
        Point newest = Objects.requireNonNullElse(state.newest(), new Point(0, 0, started));
        return series(
                        "lag_seconds",
                        "gauge",
                        "The age of the newest point that can be restored.",
                        Math.max(0, System.currentTimeMillis() - newest.time()) / 1e3)
                + series("revision", "gauge", "The revision of that point.", newest.revision())
                + series(
                        "last_base_timestamp_seconds",
                        "gauge",
                        "When the newest base snapshot was taken.",
                        state.baseTime() / 1000)
                + series(
                        "timeline",
                        "gauge",
                        "The timeline that is written; it rises when the history changes.",
                        state.timeline())
                + series("gaps_total", "counter", "How often the cluster no longer had the next entry.", state.gaps())
                + series("failures_total", "counter", "Failed attempts to read, store or delete.", state.failures())
                + series(
                        "failing",
                        "gauge",
                        "1 from a failure until the same work succeeds.",
                        state.problem().isEmpty() ? 0 : 1)
                + series(
                        "spool_bytes", "gauge", "The size of the segments that wait to be stored.", state.spoolBytes());
    }

    private static String series(String name, String type, String help, Number value) {
        String fullName = "quoin_archiver_" + name;
        StringBuilder text = new StringBuilder();
        MetricsText.family(text, fullName, type, help);
        MetricsText.sample(text, fullName, "", value.toString());
        return text.toString();
    }
}
