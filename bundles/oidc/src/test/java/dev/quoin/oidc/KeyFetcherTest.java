package dev.quoin.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import dev.quoin.gocompat.x509.SelfSigned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFetcherTest {
    private MockIssuer issuer;

    @BeforeEach
    void start() throws IOException {
        issuer = new MockIssuer();
    }

    @AfterEach
    void stop() {
        issuer.close();
    }

    @Test
    void sendsWhatTheTokenFileHoldsAtTheTime(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "one\n");
        KeyFetcher fetcher = fetcher(",token-file=" + file);
        fetcher.call();
        Files.writeString(file, "two");
        fetcher.call();
        assertThat(issuer.requests)
                .startsWith(MockIssuer.DISCOVERY + " Bearer one", "/keys Bearer one")
                .endsWith("/keys Bearer two");

        Files.writeString(file, "secret\nand more");
        assertThatThrownBy(fetcher::call).isInstanceOf(IOException.class).hasMessageNotContaining("secret");
    }

    @Test
    void aJwksUrlReplacesDiscovery() throws Exception {
        fetcher(",jwks-url=" + issuer.url + "/keys").call();
        assertThat(issuer.requests).containsExactly("/keys null");
    }

    @Test
    void refusesAnotherIssuersDocumentARedirectAndAnOversizedPage() {
        KeyFetcher fetcher = fetcher("");
        issuer.pages.put("/keys", " ".repeat((1 << 20) + 1));
        assertThatThrownBy(fetcher::call).hasMessageContaining("larger than");
        issuer.pages.put("/keys", "/elsewhere");
        assertThatThrownBy(fetcher::call).hasMessageContaining("status 302");
        issuer.pages.computeIfPresent(MockIssuer.DISCOVERY, (path, page) -> page.replaceFirst("http", "other"));
        assertThatThrownBy(fetcher::call).hasMessageContaining("another issuer");
    }

    @Test
    void skipsOddAndWeakKeysAndKeepsTheRest() throws Exception {
        String good = new ECKeyGenerator(Curve.P_256)
                .keyID("good")
                .generate()
                .toPublicJWK()
                .toString();
        String odd = good.replace("\"good\"", "\"odd\",\"key_ops\":[\"connect\"]");
        JWK weak = new RSAKeyGenerator(1024, true).keyID("weak").generate().toPublicJWK();
        issuer.pages.put(
                "/keys", "{\"keys\": [null, 7, {}, {\"kty\": \"RSA\"}, %s, %s, %s]}".formatted(odd, weak, good));
        assertThat(fetcher("").call().getKeys()).extracting(JWK::getKeyID).containsExactly("good");

        issuer.pages.put("/keys", "{\"error\": \"maintenance\"}");
        assertThatThrownBy(fetcher("")::call).hasMessageContaining("not a key set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "use":"enc" | 0
            "key_ops":["encrypt","wrapKey"] | 0
            "use":"sig" | 1
            "key_ops":["verify"] | 1
            "key_ops":["sign"] | 1
            """)
    void aKeyForEncryptionOnlyIsNotUsed(String purpose, int usable) throws Exception {
        String key = new ECKeyGenerator(Curve.P_256).generate().toPublicJWK().toString();
        issuer.pages.put("/keys", "{\"keys\": [{" + purpose + "," + key.substring(1) + "]}");
        assertThat(fetcher("").call().getKeys()).hasSize(usable);
    }

    @Test
    void theSystemsAuthoritiesCountBesideACaFileOnlyIfAsked(@TempDir Path directory) throws Exception {
        Path right = directory.resolve("right");
        Path wrong = directory.resolve("wrong");
        SelfSigned identity = SelfSigned.ecdsa(List.of("127.0.0.1"), 1, Instant.now());
        identity.write(right, directory.resolve("right.key"));
        SelfSigned.ecdsa(List.of("other"), 1, Instant.now()).write(wrong, directory.resolve("wrong.key"));
        issuer.close();
        issuer = MockIssuer.withTls(identity, new ECKeyGenerator(Curve.P_256).generate());

        assertThatThrownBy(fetcher(",ca-file=" + wrong, right)::call).hasMessageContaining("add system-cas=true");
        assertThat(fetcher("", right).call().getKeys()).hasSize(1);
        assertThat(fetcher(",system-cas=true,ca-file=" + wrong, right).call().getKeys())
                .hasSize(1);
        assertThat(fetcher(",system-cas=true,ca-file=" + right, wrong).call().getKeys())
                .hasSize(1);
        assertThatThrownBy(fetcher(",system-cas=true,ca-file=" + wrong, wrong)::call)
                .isInstanceOf(SSLHandshakeException.class);
    }

    private KeyFetcher fetcher(String more, Path systemAuthorities) {
        return new KeyFetcher(
                IssuerOptions.parse("url=" + issuer.url + ",audience=etcd" + more)
                        .get(0),
                KeyFetcher.IDLE_TIMEOUT,
                Map.of("SSL_CERT_FILE", systemAuthorities.toString(), "SSL_CERT_DIR", systemAuthorities + ".none"));
    }

    private KeyFetcher fetcher(String more) {
        return new KeyFetcher(
                IssuerOptions.parse("url=" + issuer.url + ",audience=etcd" + more)
                        .get(0),
                KeyFetcher.IDLE_TIMEOUT);
    }
}
