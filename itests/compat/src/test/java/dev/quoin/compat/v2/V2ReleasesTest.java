package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
            for (long seed : Seeds.timed(4).oneOf(otherReleases().size())) {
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
        try (Cluster cluster = Cluster.of(
                        directory,
                        List.of(Kind.ETCD, Kind.QUOIN),
                        member -> member.alwaysEmbedded().at(release).flags("--enable-v2"))
                .start()) {
            Server first = cluster.member(0);
            V2Client etcd = V2Client.of(first);
            V2Client quoin = V2Client.of(cluster.member(1));
            write(DIRECTORY_UPDATES, 0, etcd, quoin);
            for (long seed : Seeds.timed(2).oneOf(releases().size())) {
                write(
                        new RandomScript(seed).lines(100),
                        etcd.get("/v2/keys?quorum=true").index(),
                        etcd,
                        quoin);
                assertThat(quoin.tree()).as("-Dseed=%d", seed).isEqualTo(etcd.tree());
            }
            first.stop();
            // There is no snapshot yet, so the successor builds its tree from the entries in etcd's log.
            assertThat(V2Client.of(first.as(Kind.QUOIN).start()).tree()).isEqualTo(quoin.tree());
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
}
