package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.tls.Authority;
import dev.quoin.itests.support.tls.Authority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts whose classes are in the archive or loaded already, so that the member is faster than the endpoint. */
final class StartOrderTest {
    private static final String PUBLISHED = "published local member";
    private static final String CAPABILITIES = "enabled capabilities";

    @TempDir
    Path directory;

    @Test
    void aMemberJoinsOverPeerTlsAndSaysThatItIsReadyAfterItsPortsAreOpen() throws Exception {
        Authority authority = Authority.create(directory.resolve("tls"), "authority");
        Issued own = authority.issue("member", "127.0.0.1");
        List<String> tls = List.of(
                "--peer-cert-file=" + own.certificate(),
                "--peer-key-file=" + own.key(),
                "--peer-trusted-ca-file=" + authority.certificate(),
                "--peer-client-cert-auth");
        String first = "https://127.0.0.1:" + Ports.free();
        String second = "https://127.0.0.1:" + Ports.free();
        try (Server initial = member("a", first, tls).embedded().launch()) {
            awaitReadyLines(initial);
            assertThat(initial.etcdctl("--command-timeout=60s", "put", "k", "v").status())
                    .isZero();
            assertThat(initial.etcdctl(
                                    "--command-timeout=60s", "member", "add", "b", "--learner", "--peer-urls=" + second)
                            .status())
                    .isZero();
            String cluster = "--initial-cluster=a=" + first + ",b=" + second;
            try (Server joiner = member("b", second, tls).flags(cluster, "--initial-cluster-state=existing")) {
                startAndStop(joiner);
                // The second start is from the data directory.
                startAndStop(joiner.embedded());
            }
        }
    }

    private static void startAndStop(Server joiner) throws IOException {
        awaitReadyLines(joiner.launch());
        assertThat(joiner.log()).doesNotContain("peer TLS is not available");
        assertThat(joiner.stop()).isIn(0, 143);
    }

    private Server member(String name, String peerUrl, List<String> tls) {
        return Server.of(Kind.QUOIN, directory.resolve(name))
                .at(Release.INSTALLED)
                .named(name)
                .peerUrl(peerUrl)
                .flags(tls.toArray(String[]::new));
    }

    private static void awaitReadyLines(Server server) throws IOException {
        server.awaitLine(PUBLISHED);
        server.awaitLine(CAPABILITIES);
        String log = server.log();

        String before = log.substring(0, Math.min(log.indexOf(PUBLISHED), log.indexOf(CAPABILITIES)));
        assertThat(before).contains("serving peer traffic", "serving client traffic");
    }
}
