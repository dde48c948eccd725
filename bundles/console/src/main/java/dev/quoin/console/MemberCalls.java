package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.gocompat.net.Address;
import dev.quoin.rpc.etcdserverpb.Member;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * HTTP requests to the members' advertised client URLs. Over TLS, this member presents its certificate.
 *
 * <p>It trusts {@code --trusted-ca-file}, or without that flag the system's CAs.
 */
final class MemberCalls implements AutoCloseable {

    private static final int BODY_BYTES_MAX = 4 << 20;

    record Response(int status, String body) {}

    /** Looks up a host. */
    interface Resolver {
        InetAddress address(String host) throws IOException;
    }

    private final Supplier<@Nullable ClientTls> tls;
    /** The client's default executor cannot be shut down. The console's own threads bound the calls that need one of these. */
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "console-http");
        thread.setDaemon(true);
        return thread;
    });

    private @Nullable HttpClient http;

    MemberCalls(Supplier<@Nullable ClientTls> tls) {
        this.tls = tls;
    }

    /** A member's first HTTP client URL; empty if it has none. */
    static String clientUrl(Member member) {
        return member.getClientURLsList().stream()
                .filter(url -> url.startsWith("http"))
                .findFirst()
                .orElse("");
    }

    CompletableFuture<Response> send(String clientUrl, String path, HttpRequest.Builder unaddressed) {
        if (clientUrl.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("it has no HTTP client URL"));
        }
        HttpRequest request;
        HttpClient client;
        try {
            request = unaddressed
                    .uri(url(clientUrl, path, InetAddress::getByName))
                    .build();
            client = http(clientUrl.startsWith("https:") ? tls.get() : null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalArgumentException | URISyntaxException e) {
            return CompletableFuture.failedFuture(new IOException("its client URL is not valid"));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        var exchange = client.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                        part.filter(bytes -> body.size() < BODY_BYTES_MAX).ifPresent(body::writeBytes)));
        return exchange.thenApply(response -> new Response(response.statusCode(), body.toString(UTF_8)));
    }

    /** The JDK's client cannot be given a name such as {@code shop_etcd_1}, so it gets the address. */
    static URI url(String clientUrl, String path, Resolver resolver) throws IOException, URISyntaxException {
        Address member = Address.parse(clientUrl, "");
        URI url = new URI(member + path);
        return url.getHost() != null
                ? url
                : new URI(new Address(
                                member.scheme(), resolver.address(member.host()).getHostAddress(), member.port())
                        + path);
    }

    static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        String message = cause.getMessage();
        return message == null ? "no answer" : message;
    }

    /** Made on first use, because it has a thread of its own, and again when the certificates change. */
    private synchronized HttpClient http(@Nullable ClientTls needed) throws IOException {
        SSLContext context = needed == null ? null : needed.context();
        if (http == null || (context != null && !context.equals(http.sslContext()))) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .executor(threads)
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY);
            http = (context == null ? builder : builder.sslContext(context)).build();
        }
        return http;
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
