package dev.quoin.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;

/** An OpenID Connect issuer on loopback, which signs with the JDK alone. */
public final class MockIssuer implements AutoCloseable {
    private final KeyPair key;
    private final HttpServer server;
    private final String url;

    public MockIssuer() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        key = generator.generateKeyPair();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        byte[] signed = ((RSAPublicKey) key.getPublic()).getModulus().toByteArray();
        String modulus = encode(Arrays.copyOfRange(signed, 1, signed.length));
        serve("/.well-known/openid-configuration", "{'issuer': '%1$s', 'jwks_uri': '%1$s/keys'}".formatted(url));
        serve("/keys", "{'keys': [{'kty': 'RSA', 'kid': '1', 'e': 'AQAB', 'n': '%s'}]}".formatted(modulus));
        server.start();
    }

    /** Makes a member of Quoin accept this issuer's tokens. */
    public Server trustedBy(Server member) {
        return member.variable("QUOIN_FEATURES", "quoin,oidc").flags("--oidc-issuers=url=" + url + ",audience=etcd");
    }

    /** A token that is valid for an hour. */
    public String token(String subject) throws GeneralSecurityException {
        return token(subject, Instant.now().plusSeconds(3_600));
    }

    public String token(String subject, Instant expires) throws GeneralSecurityException {
        String claims = "{'iss': '%s', 'aud': 'etcd', 'sub': '%s', 'exp': %d}";
        String content = encode(json("{'alg': 'RS256', 'kid': '1'}")) + "."
                + encode(json(claims.formatted(url, subject, expires.getEpochSecond())));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key.getPrivate());
        signature.update(content.getBytes(UTF_8));
        return content + "." + encode(signature.sign());
    }

    /** A token with this issuer's signature of other claims. */
    public String forged(String subject) throws GeneralSecurityException {
        return token(subject).replaceFirst("[^.]*$", signatureOf(token("other")));
    }

    public String unsigned(String subject) throws GeneralSecurityException {
        return encode(json("{'alg': 'none'}")) + "." + token(subject).split("\\.", -1)[1] + ".";
    }

    public static String signatureOf(String token) {
        return token.substring(token.lastIndexOf('.') + 1);
    }

    private void serve(String path, String page) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(json(page));
            }
        });
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
