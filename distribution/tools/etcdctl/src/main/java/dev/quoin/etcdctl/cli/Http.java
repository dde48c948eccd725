package dev.quoin.etcdctl.cli;

import dev.quoin.client.ClientTls;
import dev.quoin.gocompat.net.HttpConnections;
import dev.quoin.gocompat.net.ProxyRules;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 requests by {@link HttpURLConnection}, which starts several times faster than the JDK's newer client.
 *
 * @param timeout for connecting and for each read; zero waits for ever
 * @param credentials {@code name:password}, or empty
 */
public record Http(@Nullable ClientTls tls, Duration timeout, String credentials) {

    /** A response; {@code index} is the header {@code X-Etcd-Index}. */
    public record Response(
            int status, String body, long index, @Nullable String location) {}

    /** A class of its own, so that the system's authorities are read only if needed, and once. */
    private static final class SystemTls {
        static final ClientTls TLS = ClientTls.system();
    }

    SSLContext sslContext() {
        return (tls == null ? SystemTls.TLS : tls).sslContext();
    }

    String authorization() {
        return "Basic "
                + Base64.getEncoder().encodeToString(Utf8.bytes(credentials).toByteArray());
    }

    public Response get(String url) throws IOException {
        return send("GET", url, "", "");
    }

    /** Sends one request; the content type is empty for one without a body. */
    public Response send(String method, String url, String contentType, String body) throws IOException {
        if (url.regionMatches(true, 0, "unix", 0, "unix".length())) {
            return SocketFileRequest.send(this, method, url, contentType, body);
        }
        HttpURLConnection connection = HttpConnections.open(url, new ProxyRules(System.getenv()));
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sslContext().getSocketFactory());
        }
        int millis = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(method);
        if (!credentials.isEmpty()) {
            connection.setRequestProperty("Authorization", authorization());
        }
        if (!contentType.isEmpty()) {
            connection.setRequestProperty("Content-Type", contentType);
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                Utf8.bytes(body).writeTo(out);
            }
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new Response(
                    status,
                    in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8),
                    connection.getHeaderFieldLong("X-Etcd-Index", 0),
                    connection.getHeaderField("Location"));
        }
    }
}
