package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Authority;
import dev.quoin.compat.Authority.Issued;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts with the JVM options and the shared classes that are shipped, where the member is faster than the endpoint. */
final class StartOrderTest {
    private static final String PUBLISHED = "published local member";
    private static final String CAPABILITIES = "enabled capabilities";

    @TempDir
    Path directory;

    @Test
    void aMemberJoinsOverPeerTlsAndSaysThatItIsReadyAfterItsPortsAreOpen() throws Exception {
        Authority authority = Authority.create(directory.resolve("tls"), "authority");
        Issued own = authority.issue("member", new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
        List<String> tls = List.of(
                "--peer-cert-file=" + own.certificate(),
                "--peer-key-file=" + own.key(),
                "--peer-trusted-ca-file=" + authority.certificate(),
                "--peer-client-cert-auth");
        String first = "https://127.0.0.1:" + Ports.free();
        String second = "https://127.0.0.1:" + Ports.free();
        try (Server initial = launch("a", first, tls)) {
            awaitReadyLines(initial);
            assertThat(initial.etcdctl("--command-timeout=60s", "put", "k", "v").status())
                    .isZero();
            assertThat(initial.etcdctl(
                                    "--command-timeout=60s", "member", "add", "b", "--learner", "--peer-urls=" + second)
                            .status())
                    .isZero();
            String cluster = "--initial-cluster=a=" + first + ",b=" + second;
            // The second start is from the data directory.
            for (int start = 0; start < 2; start++) {
                try (Server joiner = launch("b", second, tls, cluster, "--initial-cluster-state=existing")) {
                    awaitReadyLines(joiner);
                    assertThat(joiner.log()).doesNotContain("peer TLS is not available");
                    assertThat(joiner.stop()).isIn(0, 143);
                }
            }
        }
    }

    private Server launch(String name, String peerUrl, List<String> tls, String... more) throws IOException {
        return Server.of(Kind.QUOIN, directory.resolve(name))
                .at(Release.INSTALLED)
                .named(name)
                .peerUrl(peerUrl)
                .variables(Server.asInstalled("400m"))
                .flags(tls.toArray(String[]::new))
                .launch(more);
    }

    private static void awaitReadyLines(Server server) throws IOException {
        server.awaitLine(PUBLISHED);
        server.awaitLine(CAPABILITIES);
        String log = server.log();

        String before = log.substring(0, Math.min(log.indexOf(PUBLISHED), log.indexOf(CAPABILITIES)));
        assertThat(before).contains("serving peer traffic", "serving client traffic");
    }
}
