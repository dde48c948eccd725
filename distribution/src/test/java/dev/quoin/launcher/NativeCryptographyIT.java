package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Mutual TLS with each type of key, for the CA, the member and the client, under the native provider. The member has no usable
 * temporary directory. {@code QUOIN_JAVA} chooses its JVM.
 */
@Tag("ci")
class NativeCryptographyIT {
    private static final Map<String, String> KEYS = Map.of(
            "RSA", "rsa:2048",
            "P-256", "ec -pkeyopt ec_paramgen_curve:P-256",
            "P-384", "ec -pkeyopt ec_paramgen_curve:P-384",
            "P-521", "ec -pkeyopt ec_paramgen_curve:P-521",
            "Ed25519", "ed25519");

    private static final String MAKE = """
            cd "$0" && new="openssl req -x509 -nodes -newkey $2" &&
            $new -subj "/CN=ca $1" -keyout $1-ca.key -out $1-ca.crt &&
            $new -subj /CN=member -keyout $1.key -out $1.crt -CA $1-ca.crt -CAkey $1-ca.key \\
              -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE
            """;

    @TempDir
    static Path directory;

    private static Server member;

    @BeforeAll
    static void start() throws IOException {
        Path trusted = Files.createFile(directory.resolve("trusted.crt"));
        for (Map.Entry<String, String> key : KEYS.entrySet()) {
            Program.output("sh", "-c", MAKE, directory, key.getKey(), key.getValue());
            Files.write(trusted, Files.readAllBytes(file(key.getKey() + "-ca.crt")), StandardOpenOption.APPEND);
        }
        Program.output("sh", "-c", MAKE, directory, "foreign", KEYS.get("P-256"));
        serveWith("RSA");
        String unusable = trusted.toString();
        member = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .https()
                .variable("TMPDIR", unusable)
                .variable("QUOIN_JAVA_OPTS", "-Djava.io.tmpdir=" + unusable)
                .flags("--cert-file=" + file("member.crt"), "--key-file=" + file("member.key"))
                .flags("--trusted-ca-file=" + trusted, "--client-cert-auth", "--peer-auto-tls")
                .launch();
        member.awaitLine("ready to serve client requests");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @Test
    void logsOneLineThatNamesTheNativeProvider() {
        assertThat(member.lines(Pattern.compile("(.*provider of TLS cryptography.*)")))
                .singleElement()
                .asString()
                .contains("AmazonCorrettoCryptoProvider")
                .doesNotContain("error");
    }

    @Test
    void theProcessHasTheNameOfItsScript() throws IOException {
        assertThat(Path.of("/proc/" + member.pid() + "/comm")).hasContent("etcd");
        assertThat(Files.readString(Path.of("/proc/" + member.pid() + "/cmdline")))
                .startsWith("etcd\0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "P-256", "P-384", "P-521", "Ed25519"})
    void servesWithEachTypeOfKey(String type) throws IOException {
        serveWith(type);
        Await.until(
                "the member to present " + type, () -> get(type, type, "1.3").status() == 0);
        for (String version : List.of("1.2", "1.3")) {
            for (String client : KEYS.keySet()) {
                Output page = get(type, client, version);
                assertThat(page.text())
                        .as("%s, TLS %s: %s", client, version, page)
                        .contains("\"health\":\"true\"");
            }
            assertThat(get(type, "foreign", version).status()).isNotZero();
        }
    }

    @Test
    void acceptsChaCha20AsEtcdDoes() throws IOException {
        serveWith("RSA");
        Await.until("the member to present RSA", () -> get("RSA", "RSA", "1.3").status() == 0);
        assertThat(get("RSA", "RSA", "1.3", "--tls13-ciphers", "TLS_CHACHA20_POLY1305_SHA256")
                        .text())
                .contains("health");
        assertThat(get("RSA", "RSA", "1.2", "--ciphers", "ECDHE-RSA-CHACHA20-POLY1305")
                        .text())
                .contains("health");
    }

    private static void serveWith(String type) throws IOException {
        for (String suffix : List.of(".key", ".crt")) {
            Files.copy(file(type + suffix), file("next"));
            Files.move(file("next"), file("member" + suffix), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static Output get(String authority, String client, String version, String... options) throws IOException {
        ProcessBuilder curl = new ProcessBuilder(
                "curl",
                "-sS",
                "--noproxy",
                "*",
                "--tlsv" + version,
                "--tls-max",
                version,
                "--cacert",
                authority + "-ca.crt",
                "--cert",
                client + ".crt",
                "--key",
                client + ".key",
                member.endpoint() + "/health");
        curl.command().addAll(List.of(options));
        return Program.run(curl.directory(directory.toFile()), "");
    }

    private static Path file(String name) {
        return directory.resolve(name);
    }
}
