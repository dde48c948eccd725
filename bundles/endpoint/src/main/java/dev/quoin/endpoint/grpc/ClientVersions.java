package dev.quoin.endpoint.grpc;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import io.grpc.Metadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts requests by their {@code client-api-version} header. Thread-safe.
 *
 * <p>The client chooses the text, and each new value creates a permanent time series. So values beyond the first
 * {@value #VERSIONS_MAX}, and those longer than {@value #LENGTH_MAX} characters, are recorded as "unknown".
 */
final class ClientVersions {

    static final int VERSIONS_MAX = 64;
    static final int LENGTH_MAX = 64;

    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);
    private static final String UNKNOWN = "unknown";

    private final Meters meters;
    private final Map<String, Counter> unary = new ConcurrentHashMap<>();
    private final Map<String, Counter> streams = new ConcurrentHashMap<>();

    ClientVersions(Meters meters) {
        this.meters = meters;
    }

    void count(boolean stream, Metadata headers) {
        @Nullable String sent = headers.get(VERSION);
        String version = sent == null || sent.length() > LENGTH_MAX ? UNKNOWN : sent;
        Map<String, Counter> counters = stream ? streams : unary;
        Counter known = counters.get(version);
        if (known == null) {
            String counted = counters.size() < VERSIONS_MAX ? version : UNKNOWN;
            known = counters.computeIfAbsent(counted, name -> counter(stream, name));
        }
        known.increment();
    }

    private Counter counter(boolean stream, String version) {
        return meters.counter(
                "etcd_server_client_requests_total",
                "The total number of client requests per client version.",
                "client_api_version",
                version,
                "type",
                stream ? "stream" : "unary");
    }
}
