package dev.quoin.v2.keys;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** etcd's {@code etcd_http_*} metrics; each series appears with its first request. Any thread. */
final class KeyMeters {

    private static final double[] SECONDS = Meters.exponential(0.0005, 2, 13);

    private final Meters meters;
    private final Map<String, Counter> received = new ConcurrentHashMap<>();
    private final Map<String, Counter> failed = new ConcurrentHashMap<>();
    private final Map<String, Histogram> durations = new ConcurrentHashMap<>();

    KeyMeters(Meters meters) {
        this.meters = meters;
    }

    void received(String method) {
        String help = "Parsed and authorized v2 requests, without watches.";
        received.computeIfAbsent(method, key -> meters.counter("etcd_http_received_total", help, "method", key))
                .increment();
    }

    void failed(String method, int status) {
        String help = "Failed v2 requests, by method and HTTP status.";
        String code = Integer.toString(status);
        failed.computeIfAbsent(
                        method + code,
                        key -> meters.counter("etcd_http_failed_total", help, "code", code, "method", method))
                .increment();
    }

    void succeeded(String method, long nanos) {
        String help = "Duration of successful v2 requests, without watches.";
        durations
                .computeIfAbsent(
                        method,
                        key -> meters.histogram("etcd_http_successful_duration_seconds", help, SECONDS, "method", key))
                .observeNanos(nanos);
    }
}
