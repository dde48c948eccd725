package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.gocompat.net.Address;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Reads each member's {@code /metrics} at its advertised client URL, because the page may only talk to its own origin. No
 * token is sent; over TLS, the member presents its certificate.
 */
final class MemberProbe {

    private static final int TIMEOUT_MILLIS = 1500;
    private static final int METRICS_BYTES_MAX = 4 << 20;
    private static final Map<String, String> FIELDS = Map.of(
            "etcd_server_proposals_applied_total", "applied",
            "etcd_server_proposals_committed_total", "committed",
            "etcd_mvcc_db_total_size_in_bytes", "size",
            "etcd_server_quota_backend_bytes", "quota");

    private final Supplier<@Nullable ClientTls> tls;
    private @Nullable HttpClient http;

    MemberProbe(Supplier<@Nullable ClientTls> tls) {
        this.tls = tls;
    }

    /** Blocks until every member has answered or timed out. */
    Response members(MemberListResponse list) throws InterruptedException {
        List<CompletableFuture<String>> answers = list.getMembersList().stream()
                .map(member -> member.getClientURLsList().stream()
                        .filter(url -> url.startsWith("http"))
                        .findFirst()
                        .orElse(""))
                .map(this::metrics)
                .toList();
        // Not orTimeout: the JDK's timer thread would keep this bundle's class loader.
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        List<Map<String, Object>> members = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            var member = list.getMembers(i);
            String id = Long.toHexString(member.getID());
            Map<String, Object> fields = new HashMap<>(
                    Map.<String, Object>of("id", id, "name", member.getName(), "learner", member.getIsLearner()));
            fields.put("urls", List.copyOf(member.getClientURLsList()));
            try {
                fields.putAll(figures(id, answers.get(i).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)));
            } catch (ExecutionException | TimeoutException e) {
                answers.get(i).cancel(true);
                fields.put("error", reason(e));
            }
            members.add(fields);
        }
        return Response.json(200, members);
    }

    private CompletableFuture<String> metrics(String url) {
        HttpRequest request;
        HttpClient client;
        try {
            request = HttpRequest.newBuilder(metricsUrl(url, InetAddress::getByName))
                    .build();
            client = http(url.startsWith("https:") ? tls.get() : null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException | URISyntaxException e) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("it has no HTTP client URL"));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        var exchange = client.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                        part.filter(bytes -> body.size() < METRICS_BYTES_MAX).ifPresent(body::writeBytes)));
        return exchange.thenApply(response -> body.toString(UTF_8));
    }

    /** Looks up a host. */
    interface Resolver {
        InetAddress address(String host) throws IOException;
    }

    /** The JDK's client cannot be given a name such as {@code shop_etcd_1}, so it gets the address. */
    static URI metricsUrl(String clientUrl, Resolver resolver) throws IOException, URISyntaxException {
        Address member = Address.parse(clientUrl, "");
        URI url = new URI(member + "/metrics");
        return url.getHost() != null
                ? url
                : new URI(new Address(
                                member.scheme(), resolver.address(member.host()).getHostAddress(), member.port())
                        + "/metrics");
    }

    private static Map<String, Object> figures(String id, String metrics) {
        if (!metrics.contains("etcd_server_id{server_id=\"" + id + "\"")) {
            return Map.of("error", "its client URL does not serve its metrics");
        }
        Map<String, Object> figures = new HashMap<>();
        metrics.lines().forEach(line -> {
            int space = line.indexOf(' ');
            String field = space < 0 ? null : FIELDS.get(line.substring(0, space));
            if (field != null) {
                figures.put(field, line.substring(space + 1));
            }
        });
        return figures;
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String message = cause.getMessage();
        return message == null ? "no answer" : message;
    }

    /** Made on first use, because it has a thread of its own, and again when the certificates change. */
    private synchronized HttpClient http(@Nullable ClientTls needed) throws IOException {
        SSLContext context = needed == null ? null : needed.context();
        if (http == null || (context != null && !context.equals(http.sslContext()))) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
            http = (context == null ? builder : builder.sslContext(context)).build();
        }
        return http;
    }
}
