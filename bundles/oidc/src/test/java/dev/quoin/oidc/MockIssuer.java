package dev.quoin.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quoin.gocompat.x509.SelfSigned;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An issuer on loopback. A page that begins with a slash is a redirect. */
final class MockIssuer implements AutoCloseable {
    static final String DISCOVERY = "/.well-known/openid-configuration";

    final Map<String, String> pages = new ConcurrentHashMap<>();

    /** The path and the {@code Authorization} header of each request. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    final String url;
    private final HttpServer server;

    MockIssuer(JWK... keys) throws IOException {
        this(HttpServer.create(), "http", keys);
    }

    static MockIssuer withTls(SelfSigned identity, JWK... keys) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("issuer", identity.key(), new char[0], new Certificate[] {identity.certificate()});
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new MockIssuer(server, "https", keys);
    }

    private MockIssuer(HttpServer server, String scheme, JWK... keys) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = scheme + "://127.0.0.1:" + server.getAddress().getPort();
        pages.put(DISCOVERY, "{\"issuer\": \"%1$s\", \"jwks_uri\": \"%1$s/keys\"}".formatted(url));
        publish(keys);
        server.createContext("/", this::answer);
        server.start();
    }

    void publish(JWK... keys) {
        pages.put("/keys", new JWKSet(List.of(keys)).toString());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
            String page = pages.get(path);
            if (page == null) {
                exchange.sendResponseHeaders(503, -1);
            } else if (page.startsWith("/")) {
                exchange.getResponseHeaders().add("Location", url + page);
                exchange.sendResponseHeaders(302, -1);
            } else {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(page.getBytes(UTF_8));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
