package dev.quoin.proxy.v2;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** etcd's metrics of the v2 proxy. */
final class V2ProxyMeters {
    private static final double[] BOUNDS = Meters.exponential(0.0005, 2, 13);
    /** A client may invent methods, and each label value is kept for good. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "OPTIONS", "PATCH");

    private final Meters meters;
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Map<String, Histogram> durations = new ConcurrentHashMap<>();

    V2ProxyMeters(Meters meters) {
        this.meters = meters;
    }

    void received(String method) {
        count("etcd_proxy_requests_total", "Requests received, by method.", "method", label(method));
    }

    void dropped(String method, String reason) {
        count(
                "etcd_proxy_dropped_total",
                "Requests that the proxy dropped.",
                "method",
                label(method),
                "proxying_error",
                reason);
    }

    void handled(String method, int status, long nanos) {
        count(
                "etcd_proxy_handled_total",
                "Requests that a member answered.",
                "code",
                Integer.toString(status),
                "method",
                label(method));
        durations
                .computeIfAbsent(
                        label(method),
                        key -> meters.histogram(
                                "etcd_proxy_handling_duration_seconds",
                                "Time until a member's response began.",
                                BOUNDS,
                                "method",
                                key))
                .observeNanos(nanos);
    }

    private void count(String name, String help, String... labels) {
        counters.computeIfAbsent(name + String.join(" ", labels), key -> meters.counter(name, help, labels))
                .increment();
    }

    private static String label(String method) {
        return METHODS.contains(method) ? method : "OTHER";
    }
}
