package dev.quoin.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.quoin.common.http.OutboundHttp;
import dev.quoin.common.http.OutboundResponse;
import dev.quoin.common.token.TokenFile;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.gocompat.pem.SystemAuthorities;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches an issuer's JWKS, by OpenID Connect Discovery 1.0 §4. It reads the CA file and the token file each time.
 * Blocks.
 *
 * <p>The token is sent with the requests for both the discovery document and the keys. A request fails after ten
 * seconds without progress, or when its body takes over a minute or exceeds 1 MiB.
 *
 * <p>A key that cannot be read, an RSA key of fewer than 2,048 bits, and a key for encryption only are skipped. A key
 * is for encryption only if its {@code use} is {@code enc}, or if its {@code key_ops} lists operations, but neither
 * {@code verify} nor {@code sign}.
 */
final class KeyFetcher implements Callable<JWKSet> {
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(KeyFetcher.class);
    private static final int DOCUMENT_BYTES_MAX = 1 << 20;

    /** A document that trickles in is given up after this many idle time-outs. */
    private static final int TIMEOUTS_PER_DOCUMENT_MAX = 6;

    /** RFC 7518, 3.3. */
    private static final int RSA_BITS_MIN = 2048;

    private static final int LOGGED_KEYS_MAX = 10;

    private final IssuerOptions issuer;
    private final Duration idleTimeout;
    private final Map<String, String> environment;
    private volatile List<String> lastSkipped = List.of();

    /** The issuer's discovery document contradicts the setting, which no outage explains. */
    static final class WrongIssuerException extends IOException {
        private static final long serialVersionUID = 1L;

        WrongIssuerException(String message) {
            super(message);
        }
    }

    KeyFetcher(IssuerOptions issuer, Duration idleTimeout) {
        this(issuer, idleTimeout, System.getenv());
    }

    KeyFetcher(IssuerOptions issuer, Duration idleTimeout, Map<String, String> environment) {
        this.environment = environment;
        this.issuer = issuer;
        this.idleTimeout = idleTimeout;
    }

    /** Throws if the CA file or the token file cannot be used. It does not call the issuer. */
    void checkFiles() throws IOException {
        if (!issuer.caFile().isEmpty()) {
            new OutboundHttp(environment, idleTimeout)
                    .withCaFile(issuer.caFile())
                    .loadAuthorities();
        }
        var unused = headers();
    }

    /** Returns the usable keys. The others are skipped (RFC 7517, 5), so that they cannot keep a withdrawn key in use. */
    @Override
    public JWKSet call() throws IOException, ParseException {
        String url = issuer.jwksUrl().isEmpty() ? discover() : issuer.jwksUrl();
        if (!(get(url).get("keys") instanceof List<?> published)) {
            throw new IOException(url + " is not a key set: it lacks the array \"keys\"");
        }
        List<JWK> usable = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (int i = 0; i < published.size(); i++) {
            try {
                usable.add(parseKey(published.get(i)));
            } catch (ParseException | RuntimeException e) {
                if (skipped.size() < LOGGED_KEYS_MAX) {
                    skipped.add("key " + (i + 1) + ": " + e.getMessage());
                }
            }
        }
        if (!skipped.isEmpty() && !skipped.equals(lastSkipped)) {
            LOG.atWarn()
                    .addKeyValue("issuer", issuer.url())
                    .addKeyValue("reasons", String.join("; ", skipped))
                    .log("skipped keys of an OIDC issuer");
        }
        lastSkipped = skipped;
        usable.removeIf(key -> !isForSignatures(key));
        return new JWKSet(usable).toPublicJWKSet();
    }

    /** RFC 7517, 4.2 and 4.3. Some issuers publish the operations of the private key, so {@code sign} counts too. */
    private static boolean isForSignatures(JWK key) {
        Set<KeyOperation> operations = key.getKeyOperations();
        return !KeyUse.ENCRYPTION.equals(key.getKeyUse())
                && (operations == null
                        || operations.isEmpty()
                        || operations.contains(KeyOperation.VERIFY)
                        || operations.contains(KeyOperation.SIGN));
    }

    private static JWK parseKey(@Nullable Object published) throws ParseException {
        if (!(published instanceof Map<?, ?> object)) {
            throw new ParseException("it is not a JSON object", 0);
        }
        Map<String, Object> members = new HashMap<>();
        object.forEach((name, value) -> members.put(String.valueOf(name), value));
        JWK key = JWK.parse(members);
        if (key instanceof RSAKey rsa && rsa.getModulus().decodeToBigInteger().bitLength() < RSA_BITS_MIN) {
            throw new ParseException("an RSA key needs at least " + RSA_BITS_MIN + " bits", 0);
        }
        return key;
    }

    private String discover() throws IOException, ParseException {
        String url = issuer.url().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        Map<String, Object> document = get(url);
        if (!(document.get("issuer") instanceof String named) || !(document.get("jwks_uri") instanceof String keys)) {
            throw new IOException(url + " is not a discovery document: it lacks issuer or jwks_uri");
        }
        if (!named.equals(issuer.url())) {
            throw new WrongIssuerException("url must equal the claim iss, and is " + issuer.url() + ", but " + url
                    + " names another issuer: " + named);
        }
        try {
            return IssuerOptions.trusted(keys).toString();
        } catch (IllegalArgumentException e) {
            throw new WrongIssuerException(
                    "set jwks-url, because " + url + " has an unusable jwks_uri: " + e.getMessage());
        }
    }

    private Map<String, Object> get(String url) throws IOException, ParseException {
        long deadline = System.nanoTime() + TIMEOUTS_PER_DOCUMENT_MAX * idleTimeout.toNanos();
        try (OutboundResponse response = http().get(IssuerOptions.trusted(url).toString(), headers())) {
            if (response.status() != HttpURLConnection.HTTP_OK) {
                throw new IOException(url + " answered with status " + response.status());
            }
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            byte[] buffer = new byte[8 << 10];
            for (int count = response.body().read(buffer);
                    count >= 0;
                    count = response.body().read(buffer)) {
                body.write(buffer, 0, count);
                if (body.size() > DOCUMENT_BYTES_MAX) {
                    throw new IOException(url + " is larger than 1 MiB");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(url + " is sent too slowly");
                }
            }
            return JSONObjectUtils.parse(body.toString(UTF_8));
        } catch (SSLHandshakeException e) {
            if (issuer.systemCas()) {
                throw e;
            }
            throw new IOException(
                    url + ": " + e.getMessage()
                            + "; only ca-file is trusted, so for a public issuer remove it or add system-cas=true",
                    e);
        }
    }

    private OutboundHttp http() throws IOException {
        OutboundHttp http = new OutboundHttp(environment, idleTimeout);
        if (issuer.caFile().isEmpty() || !issuer.systemCas()) {
            return http.withCaFile(issuer.caFile());
        }
        try {
            List<X509Certificate> trusted = new ArrayList<>(Pem.certificates(Path.of(issuer.caFile())));
            trusted.addAll(SystemAuthorities.of(environment));
            return http.withAuthorities(trusted);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read the trusted authorities: " + e.getMessage(), e);
        }
    }

    private Map<String, List<String>> headers() throws IOException {
        Map<String, List<String>> headers = new HashMap<>();
        headers.put("Accept", List.of("application/json", "application/jwk-set+json"));
        // Fetches are minutes apart, and the next one may trust other authorities.
        headers.put("Connection", List.of("close"));
        if (!issuer.tokenFile().isEmpty()) {
            headers.put("Authorization", List.of("Bearer " + TokenFile.read(Path.of(issuer.tokenFile()))));
        }
        return headers;
    }
}
