package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Release;
import dev.quoin.compat.Seeds;
import dev.quoin.compat.Server;
import dev.quoin.compat.Server.Kind;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random v2 entries do at each cluster version what the etcd of that version does with them. */
class V2ReleasesTest {
    private static final List<String> DIRECTORY_UPDATES = List.of(
            "PUT /v2/keys/shelf/pear value=green",
            "PUT /v2/keys/shelf dir=true&prevExist=true&ttl=1000",
            "PUT /v2/keys/shelf dir=true&prevExist=true&refresh=true&ttl=2000",
            "PUT /v2/keys/shelf prevExist=true&value=x",
            "PUT /v2/keys/ dir=true&prevExist=true",
            "PUT /v2/keys/mark value=x");

    /** Those with the v2 API. */
    static List<Release> releases() {
        return Release.tested().stream().filter(release -> release.minor() <= 5).toList();
    }

    /** {@link V2ApiTest} does this for the installed etcd. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("otherReleases")
    void answersAsEtcd(Release release, @TempDir Path directory) throws IOException {
        try (Pair pair = new Pair(release, directory, "--enable-v2")) {
            assertThat(pair.differences(DIRECTORY_UPDATES)).isEmpty();
            for (long seed : Seeds.of(Seeds.full() ? 100 : 4).toArray()) {
                assertThat(pair.differences(new RandomScript(seed).lines(150)))
                        .as("-Dseed=%d", seed)
                        .isEmpty();
            }
        }
    }

    static List<Release> otherReleases() {
        return releases().stream()
                .filter(release -> !release.equals(Release.INSTALLED))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aMixedClusterAndATakeOverKeepOneTree(Release release, @TempDir Path directory) throws IOException {
        String[] peers = {"http://127.0.0.1:" + Ports.free(), "http://127.0.0.1:" + Ports.free()};
        try (Server quoinServer = launch(Kind.QUOIN, release, directory, 1, peers)) {
            V2Client quoin;
            try (Server etcdServer = launch(Kind.ETCD, release, directory, 0, peers)) {
                etcdServer.awaitHealthy();
                quoinServer.awaitHealthy();
                V2Client etcd = V2Client.of(etcdServer);
                quoin = V2Client.of(quoinServer);
                write(DIRECTORY_UPDATES, 0, etcd, quoin);
                for (long seed : Seeds.of(Seeds.full() ? 50 : 2).toArray()) {
                    write(
                            new RandomScript(seed).lines(100),
                            etcd.get("/v2/keys?quorum=true").index(),
                            etcd,
                            quoin);
                    assertThat(quoin.tree()).as("-Dseed=%d", seed).isEqualTo(etcd.tree());
                }
                etcdServer.stop();
            }
            // There is no snapshot yet, so the successor builds its tree from the entries in etcd's log.
            try (Server successor = launch(Kind.QUOIN, release, directory, 0, peers)) {
                successor.awaitHealthy();
                assertThat(V2Client.of(successor).tree()).isEqualTo(quoin.tree());
            }
        }
    }

    private static void write(List<String> lines, long index, V2Client... members) throws IOException {
        int turn = 0;
        for (String line : lines) {
            String[] words = line.replaceAll("\\$I-\\d", Long.toString(index)).split(" ", 3);
            if (Set.of("PUT", "POST", "DELETE").contains(words[0])
                    && !line.matches("DELETE /v2/keys/seed-?\\d+\\?.*")) {
                members[turn++ % members.length].send(words[0], words[1], words.length > 2 ? words[2] : "");
            }
        }
    }

    private static Server launch(Kind kind, Release release, Path directory, int member, String[] peers)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("--enable-v2", "--name=m" + member));
        options.add("--listen-peer-urls=" + peers[member]);
        options.add("--initial-advertise-peer-urls=" + peers[member]);
        options.add("--initial-cluster=m0=" + peers[0] + ",m1=" + peers[1]);
        return Server.launch(kind, release, directory.resolve("m" + member), Map.of(), options.toArray(new String[0]));
    }
}
