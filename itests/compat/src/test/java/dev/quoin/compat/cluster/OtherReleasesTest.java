package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.RollingUpgrade;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mixed clusters, upgrades and downgrades with etcd 3.3 and 3.5 to 3.7. Those that need these releases run with {@code
 * -Dfull} or {@code -Dreleases}; {@code -Dscenarios=REGEX} selects some of them.
 */
@Tag("long")
class OtherReleasesTest {

    private static final Release V3_3 = new Release(3);
    private static final Release V3_4 = new Release(4);
    private static final Release V3_5 = new Release(5);
    private static final Release V3_6 = new Release(6);
    private static final Release V3_7 = new Release(7);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private interface Scenario {
        void run(RollingUpgrade cluster) throws IOException, InterruptedException;
    }

    @Test
    void aMemberRestartsAtTheLowerLevelOnlyAfterADowngradeIsEnabled() throws IOException {
        try (RollingUpgrade cluster = new RollingUpgrade(directory)) {
            Server member = cluster.bootstrap(V3_7, List.of(Kind.QUOIN), "--downgrade-check-time=100ms")
                    .get(0);
            cluster.verify();
            member.stop();
            member.at(V3_6).launch().awaitExit();
            assertThat(member.log()).contains("invalid downgrade", "--compatibility-level=3.7");

            cluster.restart(member, Kind.QUOIN, V3_7);
            downgrade(cluster, List.of(member), V3_6);
            assertThat(status(member).getVersion()).startsWith("3.6.");
        }
    }

    @TestFactory
    Stream<DynamicTest> besideTheRealReleases() {
        List<DynamicTest> tests = new ArrayList<>();
        List<Release> releases = new ArrayList<>(Release.tested());
        releases.remove(Release.INSTALLED);
        if (Seeds.full() && System.getProperty("releases") == null) {
            releases.add(V3_3);
        }
        for (Release release : releases) {
            tests.add(test(release + " bootstraps with Quoin", cluster -> bootstrapTogether(cluster, release)));
            for (Kind kind : Kind.values()) {
                tests.add(test(release + " bootstrapped by " + kind, cluster -> join(cluster, release, kind)));
                if (release.minor() >= 6) {
                    tests.add(test(release + " downgraded by " + kind, cluster -> downgrade(cluster, release, kind)));
                }
            }
            switch (release.minor()) {
                case 3 -> tests.add(test("3.3 raised with its v2 data", OtherReleasesTest::raiseFrom33));
                case 5 -> tests.add(test("3.5 downgraded to etcd 3.4", OtherReleasesTest::downgradeTo34));
                case 7 -> tests.add(test("3.7 after levels 3.5 and 3.6", OtherReleasesTest::raiseTo37));
                default -> {}
            }
            if (release.minor() >= 6) {
                tests.add(test(release + " reads the snapshot", cluster -> snapshot(cluster, release)));
            }
        }
        Pattern chosen = Pattern.compile(System.getProperty("scenarios", ""));
        return tests.stream()
                .filter(test -> chosen.matcher(test.getDisplayName()).find());
    }

    private DynamicTest test(String name, Scenario scenario) {
        return DynamicTest.dynamicTest(name, () -> {
            Path own = Files.createDirectory(directory.resolve(name.replace(' ', '-')));
            try (RollingUpgrade cluster = new RollingUpgrade(own)) {
                scenario.run(cluster);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(name + ": " + e.getMessage(), e);
            }
        });
    }

    /** Quoin starts first, so that it publishes itself while the cluster version is undecided. */
    private static void bootstrapTogether(RollingUpgrade cluster, Release release) throws IOException {
        for (Server member : cluster.bootstrap(release, List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD))) {
            cluster.lead(member);
            cluster.verify();
        }
    }

    /** The other kind joins, from a snapshot where the release has a flag for that; then they swap directories. */
    private static void join(RollingUpgrade cluster, Release release, Kind kind) throws IOException {
        Kind other = kind == Kind.ETCD ? Kind.QUOIN : Kind.ETCD;
        String[] flags =
                switch (release.minor()) {
                    case 3 -> new String[] {"--snapshot-count=5"};
                    case 5 -> new String[] {"--snapshot-count=5", "--experimental-snapshot-catchup-entries=2"};
                    default -> new String[] {"--snapshot-count=5", "--snapshot-catchup-entries=2"};
                };
        Server first = cluster.bootstrap(release, List.of(kind), flags).get(0);
        for (int i = 0; i < 20; i++) {
            cluster.verify();
        }
        Server second = cluster.join(other, release);
        cluster.lead(second);
        cluster.verify();
        cluster.restart(first, other, release);
        cluster.restart(second, kind, release);
    }

    private static void downgrade(RollingUpgrade cluster, Release release, Kind leader) throws IOException {
        List<Server> members = cluster.bootstrap(release, List.of(Kind.QUOIN, Kind.ETCD));
        cluster.lead(members.get(leader == Kind.QUOIN ? 0 : 1));
        cluster.verify();
        Release lower = new Release(release.minor() - 1);
        downgrade(cluster, members, lower);
        cluster.lead(members.get(0));
        cluster.join(Kind.ETCD, lower);
        cluster.restart(members.get(0), Kind.ETCD, lower);
    }

    /** The procedure of {@code differences.md}. */
    private static void downgrade(RollingUpgrade cluster, List<Server> members, Release target) throws IOException {
        Server first = members.get(0);
        DowngradeRequest enable = DowngradeRequest.newBuilder()
                .setAction(DowngradeAction.ENABLE)
                .setVersion(target.toString())
                .build();
        try (Client client = new Client(first)) {
            cluster.await(
                    "the downgrade is enabled",
                    () -> client.status().getDowngradeInfo().getEnabled()
                            || client.maintenance().downgrade(enable).hasHeader());
        }
        if (target.minor() >= 5) {
            cluster.awaitPage("/version", "\"storage\":\"" + target + ".0\"");
            assertThat(status(first).getDowngradeInfo().getTargetVersion()).isEqualTo(target + ".0");
        }
        for (Server member : members) {
            cluster.restart(member, member.kind(), target);
        }
        cluster.awaitVersion(target);
        cluster.await("the end of the downgrade", () -> first.printed("downgrade ended"));
    }

    private static StatusResponse status(Server member) {
        try (Client client = new Client(member)) {
            return client.status();
        }
    }

    private static boolean putV2(Server member, String key, String value) throws IOException {
        return Http.send("PUT", member.endpoint() + "/v2/keys/" + key, "value=" + value)
                .body()
                .contains(value);
    }

    private static void downgradeTo34(RollingUpgrade cluster) throws IOException {
        List<Server> members = cluster.bootstrap(V3_5, List.of(Kind.QUOIN, Kind.QUOIN));
        cluster.verify();
        downgrade(cluster, members, V3_4);
        cluster.join(Kind.ETCD, V3_4);
        cluster.restart(members.get(0), Kind.ETCD, V3_4);
    }

    /** The log of a cluster that began at 3.5 holds v2 entries, which etcd 3.7 must never see. */
    private static void raiseTo37(RollingUpgrade cluster) throws IOException {
        Server member = cluster.bootstrap(V3_5, List.of(Kind.QUOIN)).get(0);
        for (Release release : List.of(V3_6, V3_7)) {
            cluster.restart(member, Kind.QUOIN, release);
            cluster.awaitVersion(release);
        }
        cluster.join(Kind.ETCD, V3_7);
        cluster.restart(member, Kind.ETCD, V3_7);
    }

    private static void raiseFrom33(RollingUpgrade cluster) throws IOException {
        Server first = cluster.bootstrap(V3_3, List.of(Kind.ETCD)).get(0);
        cluster.await("a v2 write", () -> putV2(first, "pear", "green"));
        Server second = cluster.join(Kind.QUOIN, V3_3);
        cluster.await("a v2 write", () -> putV2(second, "plum", "blue"));
        cluster.awaitPage("/v2/keys/plum", "blue");

        first.stop();
        first.as(Kind.QUOIN).at(null).launch();
        cluster.verify();
        cluster.awaitPage("/version", "{\"etcdserver\":\"3.3.15\",\"etcdcluster\":\"3.3.0\"}");
        cluster.awaitPage("/v2/keys/pear", "green");

        first.flags("--enable-v2");
        second.flags("--enable-v2");
        for (Release release : List.of(V3_4, V3_5)) {
            cluster.restart(first, Kind.QUOIN, release);
            cluster.restart(second, Kind.QUOIN, release);
            cluster.awaitVersion(release);
            cluster.awaitPage("/v2/keys/pear", "green");
            cluster.awaitPage("/v2/keys/plum", "blue");
        }
    }

    private static void snapshot(RollingUpgrade cluster, Release release) throws IOException, InterruptedException {
        Server member = cluster.bootstrap(release, List.of(Kind.QUOIN)).get(0);
        cluster.verify();
        String file = member.data() + ".db";
        assertThat(Program.output(release.etcdctl(), "--endpoints=" + member.endpoint(), "snapshot", "save", file))
                .contains("Server version " + release + ".0");
        assertThat(Program.output(release.program("etcdutl"), "snapshot", "status", "-w", "json", file))
                .contains("\"version\":\"" + release + ".0\"");
    }
}
