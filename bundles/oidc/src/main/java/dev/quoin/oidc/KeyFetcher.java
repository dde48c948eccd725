package dev.quoin.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.text.ParseException;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Fetches an issuer's JWKS, by OpenID Connect Discovery 1.0 §4. It reads the CA file and the token file each time. Blocks. */
final class KeyFetcher implements Callable<JWKSet> {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int DOCUMENT_BYTES_MAX = 1 << 20;

    private final IssuerOptions issuer;

    KeyFetcher(IssuerOptions issuer) {
        this.issuer = issuer;
    }

    @Override
    public JWKSet call() throws IOException, GeneralSecurityException, ParseException {
        return JWKSet.parse(get(issuer.jwksUrl().isEmpty() ? discover() : issuer.jwksUrl()))
                .toPublicJWKSet();
    }

    private String discover() throws IOException, GeneralSecurityException, ParseException {
        String url = issuer.url().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        Map<String, Object> document = JSONObjectUtils.parse(get(url));
        if (issuer.url().equals(document.get("issuer")) && document.get("jwks_uri") instanceof String keys) {
            return keys;
        }
        throw new IOException(url + " has no jwks_uri, or names another issuer: " + document.get("issuer"));
    }

    private String get(String url) throws IOException, GeneralSecurityException {
        var connection = (HttpURLConnection) IssuerOptions.trusted(url).toURL().openConnection();
        try {
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json, application/jwk-set+json");
            if (connection instanceof HttpsURLConnection tls && !issuer.caFile().isEmpty()) {
                tls.setSSLSocketFactory(trustingCaFile());
            }
            if (!issuer.tokenFile().isEmpty()) {
                connection.setRequestProperty("Authorization", "Bearer " + token());
            }
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException(url + " answered with status " + connection.getResponseCode());
            }
            byte[] body = connection.getInputStream().readNBytes(DOCUMENT_BYTES_MAX + 1);
            if (body.length > DOCUMENT_BYTES_MAX) {
                throw new IOException(url + " is larger than 1 MiB");
            }
            return new String(body, UTF_8);
        } finally {
            connection.disconnect();
        }
    }

    /** The JDK would quote a token that is no valid header in its exception. */
    private String token() throws IOException {
        String token = Files.readString(Path.of(issuer.tokenFile())).strip();
        if (!token.matches("[!-~]+")) {
            throw new IOException(issuer.tokenFile() + " does not hold one token");
        }
        return token;
    }

    private SSLSocketFactory trustingCaFile() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream pem = Files.newInputStream(Path.of(issuer.caFile()))) {
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                authorities.setCertificateEntry("ca-" + authorities.size(), authority);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
