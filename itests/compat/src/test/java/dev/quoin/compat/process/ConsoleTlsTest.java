package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class ConsoleTlsTest {

    /** A member reads its own metrics as it reads the others': at the advertised client URL. */
    @Test
    void readsMetricsBehindAPrivateCaAndClientCertificates(@TempDir Path directory) throws Exception {
        TestCertificate root = TestCertificate.authority("root").selfSigned();
        TestCertificate own = TestCertificate.leaf().by(root);
        try (Server server = Server.of(Kind.QUOIN, directory.resolve("data"))
                .alwaysEmbedded()
                .at(Release.INSTALLED)
                .clientTls()
                .flags(
                        "--enable-console",
                        "--client-cert-auth",
                        "--cert-file=" + Files.writeString(directory.resolve("own.pem"), own.chainPem()),
                        "--key-file=" + Files.writeString(directory.resolve("own-key.pem"), own.keyPem()),
                        "--trusted-ca-file=" + Files.writeString(directory.resolve("ca.pem"), root.chainPem()))
                .start()) {
            // The page polls too: a member that is slow to answer is shown as unknown.
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(get(server.endpoint() + "/console/api/members", own))
                            .contains("\"applied\"", "\"size\"", "\"quota\"")
                            .doesNotContain("\"error\""));
        }
    }

    private static String get(String url, TestCertificate certificate) throws Exception {
        HttpsURLConnection connection =
                (HttpsURLConnection) URI.create(url).toURL().openConnection();
        connection.setSSLSocketFactory(certificate.context().getSocketFactory());
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
