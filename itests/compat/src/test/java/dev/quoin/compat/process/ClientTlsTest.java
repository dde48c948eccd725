package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.tls.Authority;
import dev.quoin.itests.support.tls.Authority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flags of the client listener's TLS, with {@code etcdctl} and {@code curl}. */
class ClientTlsTest {

    private static final int NO_TLS = 35;
    private static final int UNKNOWN_AUTHORITY = 60;

    private static final String[] LOOPBACK = {"localhost", "127.0.0.1"};

    @TempDir
    static Path files;

    private static Authority authority;
    private static Issued server;
    private static Issued client;
    private static Issued stranger;

    @TempDir
    Path directory;

    @BeforeAll
    static void issue() throws Exception {
        authority = Authority.create(files.resolve("ours"), "authority");
        server = authority.issue("server", LOOPBACK);
        client = authority.issue("client", LOOPBACK);
        stranger = Authority.create(files.resolve("others"), "stranger").issue("client", LOOPBACK);
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("long")
    void showsItsCertificateAndAllowsTheCipherSuitesItIsTold(Kind kind) throws Exception {
        // Without this one Go does not speak HTTP/2.
        try (Server secure = start(kind, "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")) {
            assertThat(admitsEtcdctl(secure, "--cacert", authority.certificate()))
                    .isTrue();
            assertThat(curlWith(secure, "--cacert", authority.certificate())).isZero();
            assertThat(curlWith(secure)).isEqualTo(UNKNOWN_AUTHORITY);
            assertThat(refusesEtcdctl(secure, "--cacert", stranger.certificate()))
                    .isTrue();
            assertThat(oldCurl(secure, "ECDHE-ECDSA-AES128-GCM-SHA256")).isZero();
            assertThat(oldCurl(secure, "ECDHE-ECDSA-AES256-GCM-SHA384")).isEqualTo(NO_TLS);
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void demandsACertificateOfItsAuthority(Kind kind) throws Exception {
        try (Server secure = start(kind, "--client-cert-auth", "--trusted-ca-file=" + authority.certificate())) {
            assertThat(admits(secure, client)).isTrue();
            assertThat(refuses(secure, stranger)).isTrue();
            assertThat(refusesEtcdctl(secure, "--cacert", authority.certificate()))
                    .isTrue();
            assertThat(curl(secure, client)).isZero();
            assertThat(curl(secure, stranger)).isNotZero();
            assertThat(curlWith(secure, "--cacert", authority.certificate())).isNotZero();
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("long")
    void refusesARevokedCertificateAndAnotherHostName(Kind kind) throws Exception {
        String[] hosts = {"wanted.example", "127.0.0.1"};
        Issued wanted = authority.issue("wanted", hosts);
        Issued revoked = authority.issue("revoked", hosts);
        try (Server secure = start(
                kind,
                "--client-cert-auth",
                "--trusted-ca-file=" + authority.certificate(),
                "--client-crl-file=" + authority.revoke(revoked),
                "--client-cert-allowed-hostname=wanted.example")) {
            assertThat(admits(secure, wanted)).isTrue();
            assertThat(curl(secure, wanted)).isZero();
            for (Issued refused : List.of(revoked, client)) {
                assertThat(refuses(secure, refused)).as("%s", refused).isTrue();
                assertThat(curl(secure, refused)).as("%s", refused).isNotZero();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("long")
    void makesACertificateOfItsOwn(Kind kind) throws Exception {
        Path data = directory.resolve("data");
        try (Server secure = member(kind, data).flags("--auto-tls").start()) {
            assertThat(data.resolve("fixtures/client/cert.pem")).isRegularFile();
            assertThat(curlWith(secure, "--insecure")).isZero();
            assertThat(curlWith(secure)).isEqualTo(UNKNOWN_AUTHORITY);
            assertThat(admitsEtcdctl(secure, "--insecure-skip-tls-verify", "--insecure-transport=false"))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    @Tag("long")
    void refusesACipherSuiteThatThereIsNot(Kind kind) throws Exception {
        try (Server refusing = Server.launch(kind, directory.resolve("data"), Map.of(), "--cipher-suites=TLS_NONE")) {
            assertThat(refusing.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(refusing.process().exitValue()).isEqualTo(1);
            assertThat(refusing.log()).contains("unexpected TLS cipher suite \\\"TLS_NONE\\\"");
        }
    }

    /** Flags of etcd 3.5. */
    @Test
    @Tag("long")
    void refusesOlderAndNewerTlsThanItIsTold() throws Exception {
        try (Server secure = start(Kind.QUOIN, "--compatibility-level=3.5", "--tls-min-version=TLS1.3")) {
            assertThat(curlWith(secure, "--cacert", authority.certificate(), "--tlsv1.3"))
                    .isZero();
            assertThat(curlWith(secure, "--cacert", authority.certificate(), "--tls-max", "1.2"))
                    .isEqualTo(NO_TLS);
        }
        try (Server secure = member(Kind.QUOIN, directory.resolve("other"))
                .flags(
                        "--compatibility-level=3.5",
                        "--cert-file=" + server.certificate(),
                        "--key-file=" + server.key(),
                        "--tls-max-version=TLS1.2")
                .start()) {
            assertThat(curlWith(secure, "--cacert", authority.certificate(), "--tls-max", "1.2"))
                    .isZero();
            assertThat(curlWith(secure, "--cacert", authority.certificate(), "--tlsv1.3"))
                    .isEqualTo(NO_TLS);
        }
    }

    private Server start(Kind kind, String... options) throws Exception {
        return member(kind, directory.resolve("data"))
                .flags("--cert-file=" + server.certificate(), "--key-file=" + server.key())
                .flags(options)
                .start();
    }

    private static boolean admits(Server secure, Issued shown) throws Exception {
        return admitsEtcdctl(
                secure, "--cacert", authority.certificate(), "--cert", shown.certificate(), "--key", shown.key());
    }

    private static boolean refuses(Server secure, Issued shown) throws Exception {
        return refusesEtcdctl(
                secure, "--cacert", authority.certificate(), "--cert", shown.certificate(), "--key", shown.key());
    }

    private static int curl(Server secure, Issued shown) throws Exception {
        return curlWith(
                secure, "--cacert", authority.certificate(), "--cert", shown.certificate(), "--key", shown.key());
    }

    private static int oldCurl(Server secure, String suite) throws Exception {
        return curlWith(secure, "--cacert", authority.certificate(), "--tls-max", "1.2", "--ciphers", suite);
    }

    private static Server member(Kind kind, Path data) {
        return Server.of(kind, data).alwaysEmbedded().at(Release.INSTALLED).clientTls();
    }

    /** Whether {@code etcdctl} with these options puts a key; it may take its time. */
    private static boolean admitsEtcdctl(Server secure, Object... options) throws IOException {
        return put(secure, "20s", options) == 0;
    }

    /** A refused {@code etcdctl} dials again until its time-out, so that is short. */
    private static boolean refusesEtcdctl(Server secure, Object... options) throws IOException {
        return put(secure, "3s", options) != 0;
    }

    private static int put(Server secure, String timeout, Object... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("--dial-timeout=" + timeout, "--command-timeout=" + timeout));
        Stream.of(options).map(Object::toString).forEach(command::add);
        command.addAll(List.of("put", "k", "v"));
        return secure.etcdctl(command.toArray(String[]::new)).status();
    }

    /** The exit status of {@code curl} on a page that, unlike {@code /health}, waits for no entry of the log. */
    private static int curlWith(Server secure, Object... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--max-time", "60"));
        Stream.of(options).map(Object::toString).forEach(command::add);
        command.add(secure.endpoint() + "/version");
        Output curl = Program.run(new ProcessBuilder(command), "");
        return curl.status() == 0 && !curl.text().contains("\"etcdserver\"") ? -1 : curl.status();
    }
}
