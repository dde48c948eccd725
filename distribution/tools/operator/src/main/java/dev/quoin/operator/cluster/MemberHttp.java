package dev.quoin.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.client.ClientTls;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.operator.plan.MemberChecks.Content;
import dev.quoin.operator.plan.MemberChecks.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** Reads what a member tells only over HTTP. A path that its release or distribution lacks reports no problem. */
final class MemberHttp {
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int BODY_BYTES_MAX = 4 << 20;

    /** The gRPC calls of the same pass cover the excluded checks. */
    private static final String READYZ =
            "/readyz?exclude=non_learner&exclude=linearizable_read&exclude=data_corruption";

    private static final Pattern FAILED_CHECK = Pattern.compile("(?m)^\\[-](\\w+) failed: (.{0,400})");
    private static final Pattern GAUGE = Pattern.compile("(?m)^(\\w+) (-?\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?)$");

    private record Response(int status, String body) {}

    private final String clientUrl;
    private final @Nullable ClientTls tls;

    MemberHttp(String clientUrl, @Nullable ClientTls tls) {
        this.clientUrl = clientUrl;
        this.tls = tls;
    }

    /** Asks on the client port, which a network policy must leave open anyway. That port may serve only gRPC, though. */
    MemberChecks checks(boolean usage) throws IOException {
        try {
            return checks(clientUrl, usage);
        } catch (IOException e) {
            URI client = URI.create(clientUrl);
            if (e instanceof SocketTimeoutException || client.getPort() != EtcdContainer.CLIENT_PORT) {
                throw e;
            }
            return checks(EtcdContainer.url(false, client.getHost(), EtcdContainer.METRICS_PORT), usage);
        }
    }

    /** Readiness comes first: once a member has caught up, its metrics count all the data. */
    private MemberChecks checks(String url, boolean usage) throws IOException {
        Response ready = get(url + READYZ);
        Map<String, String> failures = new LinkedHashMap<>();
        FAILED_CHECK.matcher(ready.body()).results().forEach(line -> failures.put(line.group(1), line.group(2)));
        if (failures.isEmpty()) {
            requireAnswer(ready);
        }
        return usage ? withMetrics(failures, get(url + "/metrics")) : new MemberChecks(failures, Map.of());
    }

    private static MemberChecks withMetrics(Map<String, String> failures, Response metrics) throws IOException {
        requireAnswer(metrics);
        Map<String, Double> gauges = new HashMap<>();
        GAUGE.matcher(metrics.body())
                .results()
                .forEach(line -> gauges.put(line.group(1), Double.valueOf(line.group(2))));
        Set<Content> contents = EnumSet.noneOf(Content.class);
        if (gauges.getOrDefault("quoin_v2_top_level_keys", 0.0) > 0) {
            contents.add(Content.V2_KEYS);
        }
        if (gauges.getOrDefault("quoin_deployment_active", 0.0) > 0) {
            contents.add(Content.DEPLOYMENT);
        }
        return new MemberChecks(failures, usage(gauges), contents);
    }

    private static Map<Limit, Double> usage(Map<String, Double> gauges) {
        return Map.of(
                Limit.QUOTA, fraction(gauges, "etcd_mvcc_db_total_size_in_bytes", "etcd_server_quota_backend_bytes"),
                Limit.HEAP, fraction(gauges, "quoin_key_index_bytes", "quoin_key_index_limit_bytes"),
                Limit.DISK, gauges.getOrDefault("quoin_server_disk_nearly_full", 0.0));
    }

    private static double fraction(Map<String, Double> gauges, String used, String limit) {
        double bytes = gauges.getOrDefault(limit, 0.0);
        return bytes > 0 ? gauges.getOrDefault(used, 0.0) / bytes : 0;
    }

    private static void requireAnswer(Response response) throws IOException {
        if (response.status() != HttpURLConnection.HTTP_OK && response.status() != HttpURLConnection.HTTP_NOT_FOUND) {
            throw new IOException("HTTP status " + response.status());
        }
    }

    /** A member that asks for a login has v2 users at least, whatever keys it does not show. */
    boolean hasV2Keys() throws IOException {
        Response root = get(clientUrl + "/v2/keys/");
        if (root.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
            return true;
        }
        requireAnswer(root);
        return root.body().contains("\"nodes\":[{");
    }

    /** Not by {@code HttpClient}, whose time limit does not cover the body. */
    private Response get(String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        if (tls != null && connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.sslContext().getSocketFactory());
        }
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Connection", "close");
        connection.setRequestProperty("Accept", "text/plain");
        try {
            int status = connection.getResponseCode();
            try (InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                    ? connection.getInputStream()
                    : connection.getErrorStream()) {
                return new Response(status, body == null ? "" : new String(body.readNBytes(BODY_BYTES_MAX), UTF_8));
            }
        } finally {
            connection.disconnect();
        }
    }
}
