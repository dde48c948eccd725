package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;

/** The setting {@code peer-ca-key-file} in a container, where it reaches Config Admin without {@code bin/etcd}. */
@Tag("long")
final class PeerCaSettingTest {
    private static final String[] FEATURES = {"api-v3", "storage-memory", "cluster"};

    @TempDir
    Path directory;

    @Test
    void runningMembersTakeItUpWithoutARestart() throws Exception {
        int port = Ports.free();
        MemberSettings a = QuoinFramework.settings(directory.resolve("a"), port);
        MemberSettings b = QuoinFramework.settings(directory.resolve("b"), Ports.free());
        String all = "a=" + a.peerUrl() + ",b=" + b.peerUrl();
        String file = create();
        try (QuoinFramework first = QuoinFramework.started(a, Map.of("name", "a", "initial-cluster", all), FEATURES);
                QuoinFramework second =
                        QuoinFramework.started(b, Map.of("name", "b", "initial-cluster", all), FEATURES);
                Client client = new Client(port)) {
            client.putWhenServed("key", "plain");
            // The listeners' directory need not be the member's.
            first.configureEndpoint(Map.of(
                    "peer-ca-key-file",
                    file,
                    "data-dir",
                    directory.resolve("spool").toString()));
            client.putWhenServed("key", "one has the file");
            second.configureEndpoint(Map.of("peer-ca-key-file", file));
            for (MemberSettings member : new MemberSettings[] {a, b}) {
                Await.until("the marker", () -> Files.exists(Path.of(member.data(), "quoin.peer-tls-only")));
                assertThat(Http.succeeds(member.peerUrl() + "/version")).isFalse();
            }
            client.putWhenServed("key", "both have the file");
            assertThat(directory.resolve("spool/quoin.peer-tls-only")).doesNotExist();
        }
    }

    @Test
    void aNewMemberIsClosedAlthoughItMakesItsDataBeforeTheListenersStart() throws Exception {
        int port = Ports.free();
        Path data = directory.resolve("a");
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        try (QuoinFramework framework = QuoinFramework.installed(data, port, FEATURES)) {
            framework.configureMember(Map.of(
                    "initial-advertise-peer-urls",
                    peerUrl,
                    "initial-cluster",
                    "osgi=" + peerUrl + ",absent=http://127.0.0.1:" + Ports.free()));
            framework.configureEndpoint(Map.of("listen-peer-urls", peerUrl, "peer-ca-key-file", create()));
            Bundle endpoint = framework.bundle("endpoint");
            for (Bundle bundle : framework.bundles()) {
                if (!bundle.equals(endpoint)) {
                    bundle.start(Bundle.START_TRANSIENT);
                }
            }
            Await.until("the member's data", () -> Files.exists(data.resolve("member/snap/backend/active")));
            framework.start("endpoint");
            Await.until("the ports", () -> Http.succeeds("http://127.0.0.1:" + port + "/livez"));
            assertThat(Http.succeeds(peerUrl + "/version")).isFalse();
        }
    }

    private String create() {
        String file = directory.resolve("peer-ca.pem").toString();
        assertThat(Tools.quoin("peer-ca", "create", file).status()).isZero();
        return file;
    }
}
