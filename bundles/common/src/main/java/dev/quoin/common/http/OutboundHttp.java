package dev.quoin.common.http;

import dev.quoin.gocompat.net.HttpConnections;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.pem.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for outside services. It follows {@code HTTPS_PROXY}, {@code HTTP_PROXY}, {@code NO_PROXY}, {@code
 * SSL_CERT_FILE} and {@code SSL_CERT_DIR} as Go does, and fails a request that makes no progress. It follows no redirects.
 *
 * <p>An instance is thread-safe and needs no closing. It reads the trusted authorities once, at its first TLS connection.
 */
public final class OutboundHttp {
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int WRITE_BYTES = 16 << 10;

    /** A cloud's metadata service answers only the machine itself, and its tokens must not pass a proxy. */
    private static final Pattern METADATA_SERVICE =
            Pattern.compile("http://(169\\.254\\.\\d+\\.\\d+|metadata\\.google\\.internal\\.?)(:\\d+)?([/?].*)?");

    private final Map<String, String> environment;
    private final ProxyRules proxies;
    private final TlsSockets.@Nullable Authorities authorities;
    private final Duration idleTimeout;
    private @Nullable SSLSocketFactory tlsSockets;

    /**
     * Creates a client.
     *
     * @param environment the process's variables; if they name no proxy, Java's proxy properties apply
     * @param idleTimeout the longest time that one read or write may block
     */
    public OutboundHttp(Map<String, String> environment, Duration idleTimeout) {
        this(environment, new ProxyRules(environment), null, idleTimeout);
    }

    private OutboundHttp(
            Map<String, String> environment,
            ProxyRules proxies,
            TlsSockets.@Nullable Authorities authorities,
            Duration idleTimeout) {
        this.environment = environment;
        this.proxies = proxies;
        this.authorities = authorities;
        this.idleTimeout = idleTimeout;
    }

    /** Returns a client that trusts only the authorities in a PEM file, or this client if the path is empty. */
    public OutboundHttp withCaFile(String path) {
        return path.isEmpty()
                ? this
                : new OutboundHttp(environment, proxies, () -> Pem.certificates(Path.of(path)), idleTimeout);
    }

    /** Returns a client that trusts only the given authorities. */
    public OutboundHttp withAuthorities(List<X509Certificate> trusted) {
        return new OutboundHttp(environment, proxies, () -> trusted, idleTimeout);
    }

    /** Returns a client that chooses its proxy by the given rules instead of the environment. */
    public OutboundHttp withProxies(ProxyRules rules) {
        return new OutboundHttp(environment, rules, authorities, idleTimeout);
    }

    /** Reads the trusted authorities now, so that an unusable file is noticed before the first request. */
    public void loadAuthorities() throws IOException {
        var unused = tlsSockets();
    }

    /** Sends a GET request. The caller closes the response, whatever its status. */
    public OutboundResponse get(String url, Map<String, List<String>> headers) throws IOException {
        return send("GET", url, headers, InputStream.nullInputStream(), 0);
    }

    /**
     * Sends a request. The caller closes the response, whatever its status.
     *
     * @param body the {@code length} bytes that a PUT or POST sends; other methods ignore it
     * @throws SocketTimeoutException if the server neither accepts nor sends data for the idle time-out
     */
    public OutboundResponse send(
            String method, String url, Map<String, List<String>> headers, InputStream body, long length)
            throws IOException {
        HttpURLConnection connection = open(url);
        try {
            connection.setRequestMethod(method);
            setHeaders(connection, headers);
            if (method.equals("PUT") || method.equals("POST")) {
                connection.setDoOutput(true);
                // When it streams, the JDK drops the body of a 401, in which a token endpoint gives its reason.
                if (method.equals("PUT") || length > WRITE_BYTES) {
                    connection.setFixedLengthStreamingMode(length);
                }
                OutputStream out;
                try {
                    out = connection.getOutputStream();
                } catch (ProtocolException e) {
                    // The server has refused a request with "Expect: 100-continue", and the JDK keeps only the status.
                    return OutboundResponse.withoutBody(connection.getResponseCode());
                }
                upload(body, out, connection);
            }
            return OutboundResponse.read(connection);
        } catch (IOException e) {
            connection.disconnect();
            throw e;
        } catch (RuntimeException e) {
            connection.disconnect();
            throw new IOException("the request failed: " + e, e);
        }
    }

    private HttpURLConnection open(String url) throws IOException {
        boolean direct = METADATA_SERVICE.matcher(url).matches();
        HttpURLConnection connection = HttpConnections.open(url, direct ? new ProxyRules(Map.of()) : proxies);
        if (!direct && proxies.isEmpty()) {
            connection = (HttpURLConnection) connection.getURL().openConnection();
        }
        int idleMillis = Math.toIntExact(idleTimeout.toMillis());
        connection.setConnectTimeout(Math.min(CONNECT_MILLIS_MAX, idleMillis));
        connection.setReadTimeout(idleMillis);
        connection.setInstanceFollowRedirects(false);
        if (connection instanceof HttpsURLConnection tls) {
            tls.setSSLSocketFactory(tlsSockets());
        }
        return connection;
    }

    private synchronized SSLSocketFactory tlsSockets() throws IOException {
        if (tlsSockets == null) {
            tlsSockets = TlsSockets.trusting(environment, authorities);
        }
        return tlsSockets;
    }

    private static void setHeaders(HttpURLConnection connection, Map<String, List<String>> headers) throws IOException {
        connection.setRequestProperty("Accept", "*/*");
        for (Map.Entry<String, List<String>> header : headers.entrySet()) {
            try {
                connection.setRequestProperty(header.getKey(), String.join(",", header.getValue()));
            } catch (IllegalArgumentException e) {
                // The JDK's message quotes the value, which may be a secret.
                throw new IOException("the value of the header " + header.getKey() + " has a line break");
            }
        }
    }

    /**
     * A socket has no write time-out, so a timer closes the connection under a write that blocks. The JDK's shared timer thread never
     * ends, and would keep the caller's class loader.
     */
    private void upload(InputStream body, OutputStream out, HttpURLConnection connection) throws IOException {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "http-write-timeout");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        try {
            byte[] buffer = new byte[WRITE_BYTES];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                AtomicBoolean ended = new AtomicBoolean();
                Runnable close = () -> {
                    if (!ended.getAndSet(true)) {
                        connection.disconnect();
                    }
                };
                Future<?> timeout = timer.schedule(close, idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
                try {
                    out.write(buffer, 0, count);
                    out.flush();
                } catch (IOException | RuntimeException e) {
                    if (!ended.getAndSet(true)) {
                        throw e;
                    }
                }
                if (ended.getAndSet(true)) {
                    throw new SocketTimeoutException("Write timed out");
                }
                timeout.cancel(false);
            }
            out.close();
        } finally {
            timer.shutdownNow();
        }
    }
}
