package dev.quoin.compat.cluster;

import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of {@code upgrading-quoin.md}, under load, from the last release. {@code ReleasedDataTest} opens the data of all releases. */
final class QuoinUpgradeTest {
    private static final String ROOT = "--user=root:root";
    private static final String UPDATED_V3 = "(?m)^dev.quoin.v3 .* yes";
    private static final String ROCKSDB = "rocksdb";
    private static final String ROCKSDB_JAR = "backend.rocksdb.jar";

    /** The load goes on during each start, so a heavier one would take the processors from that on a busy machine. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(1);

    private final Path earlier = LastRelease.home();

    @TempDir
    Path directory;

    private List<String> engines = List.of("xodus", "mvstore", "memory");
    private boolean listed;
    private Cluster cluster;
    private Program archiver;
    private UpgradeDeployment deployment;

    @AfterEach
    void stop() {
        if (archiver != null) {
            archiver.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void threeMembersRollFromTheLastReleaseAndBackUnderWrites() throws Exception {
        startCluster();
        UpgradeLoad load = new UpgradeLoad(cluster.members(), grantLease(), Duration.ofMillis(150));
        try (load) {
            load.awaitMore();
            for (Path home : List.of(Distribution.HOME, earlier)) {
                for (Server member : cluster.members()) {
                    restart(member, home, load);
                }
            }
        }
        assertAllMembersHave(load);
        assertEqualHashes();
    }

    @Test
    @Tag("long")
    void aListedClusterKeepsItsDeploymentBundlesAndArchiveOnTheWayFromTheLastReleaseAndBack() throws Exception {
        listed = true;
        engines = List.of(ROCKSDB, ROCKSDB, "xodus");
        deployment = new UpgradeDeployment(directory.resolve("deployment"), earlier, ROOT);
        startCluster();
        Server first = cluster.member(0);
        earlierQuoin(first, "bundle", "update", "v3", earlierJar("v3").toString());
        earlierQuoin(first, "bundle", "uninstall", "profiling");

        UpgradeLoad load = new UpgradeLoad(cluster.members(), grantLease(), LONG_PAUSE);
        try (load) {
            load.awaitMore();
            rollForward(load);
            rollBack(load);
            restart(first, Distribution.HOME, load);
        }
        assertAllMembersHave(load);
        assertEqualHashes();
        for (int i = 0; i < engines.size(); i++) {
            assertThat(cluster.member(i).quoin("status")).contains(engines.get(i));
        }
    }

    private void rollForward(UpgradeLoad load) throws IOException {
        Server first = cluster.member(0);
        String earlyKey = load.acknowledged().iterator().next();
        startArchiver(earlier);
        awaitArchived(earlyKey);
        for (Server member : cluster.members()) {
            replaceDiskIfLastOfItsRelease(member, earlier, load);
            restart(member, Distribution.HOME, load);
            if (member == first) {
                first.await(
                        "two peers of the earlier release",
                        () -> peers(first, Pattern.quote(LastRelease.VERSION)) == 2);
            }
        }
        assertUpgraded(first);
        deployment.apply(Distribution.HOME, cluster, 2);

        archiver.stop();
        startArchiver(Distribution.HOME);
        assertArchiveRestores(load.acknowledged());
        archiver.stop();
        assertAllMembersHave(load);
    }

    private void rollBack(UpgradeLoad load) throws IOException {
        for (Server member : cluster.members()) {
            replaceDiskIfLastOfItsRelease(member, Distribution.HOME, load);
            restart(member, earlier, load);
        }
        assertThat(earlierQuoin(cluster.member(0), "bundles")).containsPattern(UPDATED_V3);
        deployment.rollBack(earlier, cluster);
        load.awaitMore();
    }

    /** A member of each release comes and goes, each time under a leader whose release is not that of the other two founders. */
    @Test
    @Tag("long")
    void theListChangesInAClusterOfThisReleaseAndTheLast() throws Exception {
        listed = true;
        startCluster();
        List<Server> founders = cluster.members();
        Set<String> voters = voters();
        UpgradeLoad load = new UpgradeLoad(founders, grantLease(), LONG_PAUSE);
        try (load) {
            load.awaitMore();
            List<Server> added =
                    List.of(cluster.newMember(QUOIN).program(Distribution.program("etcd")), cluster.newMember(QUOIN));
            rollList(cluster.members(), earlier, Distribution.HOME, load);
            for (Server member : added) {
                member.startReady();
            }
            Await.until("five voters", () -> voters().size() == 5);
            for (Server member : added) {
                load.assertStored(member);
            }

            rollList(founders, Distribution.HOME, earlier, load);
            for (Server member : added) {
                member.stop();
                cluster.forget(member);
            }
            Await.until("three members", () -> members().size() == 3);
            load.awaitMore();
            assertThat(voters()).isEqualTo(voters);
        }
        assertAllMembersHave(load);
        assertEqualHashes();
    }

    /** Restarts the founders with a new list, and makes the first one the leader. */
    private void rollList(List<Server> list, Path leadersHome, Path followersHome, UpgradeLoad load)
            throws IOException {
        cluster.list(list);
        Server first = cluster.member(0);
        restart(first, leadersHome, load);
        restart(cluster.member(1), followersHome, load);
        restart(cluster.member(2), followersHome, load);
        String id = members().stream()
                .filter(line -> line.contains(first.peerUrl() + ","))
                .findFirst()
                .orElseThrow()
                .split(",", -1)[0];
        Await.until("the leadership's transfer", () -> hasMovedLeader(id.strip()));
    }

    /** Only the leader takes the request. */
    private boolean hasMovedLeader(String id) throws IOException {
        for (Server member : cluster.members()) {
            if (member.isAlive() && member.tryPrint(ROOT, "move-leader", id).contains("Leadership transferred")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the lines of {@code member list}. */
    private List<String> members() throws IOException {
        return cluster.member(0).print(ROOT, "member", "list").lines().toList();
    }

    private Set<String> voters() throws IOException {
        return members().stream().filter(line -> line.endsWith(", false")).collect(Collectors.toSet());
    }

    private void assertEqualHashes() throws IOException {
        Set<String> hashes = new HashSet<>();
        for (Server member : cluster.members()) {
            hashes.add(member.print(ROOT, "endpoint", "hashkv").strip().replaceFirst(".*, ", ""));
        }
        assertThat(hashes).singleElement().asString().matches("\\d+");
    }

    /** The member's peers announce its own release, its bundle update is set aside, and its uninstalled bundle stays away. */
    private void assertUpgraded(Server member) throws IOException {
        String own = Pattern.compile("quoin_server_release\\{release=\"(\\d[^\"]*)\"")
                .matcher(member.page("/metrics"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        member.await(
                "two peers of this release",
                () -> peers(member, Pattern.quote(own)) == 2 && peers(member, "[^\"]*") == 2);
        assertThat(member.log())
                .containsPattern("v3-" + Pattern.quote(LastRelease.VERSION) + "(\\.replaces-\\w+)?\\.jar is set aside");
        assertThat(member.quoin("bundles", "--all"))
                .doesNotContain("dev.quoin.profiling")
                .doesNotContainPattern(UPDATED_V3);
    }

    /** One member on each of the engines, with authentication on. */
    private void startCluster() throws IOException {
        List<Server.Kind> kinds = List.of(QUOIN, QUOIN, QUOIN);
        Consumer<Server> setUp = member -> member.program(earlier.resolve("bin/etcd"))
                // The earlier release has no class cache, and would make one in the background.
                .variable("QUOIN_SHARE_CLASSES", "use")
                .flags("--enable-v2", "--bcrypt-cost=4", listed ? "--snapshot-count=50" : "--snapshot-count=200");
        cluster = listed ? Cluster.listed(directory, kinds, setUp) : Cluster.of(directory, kinds, setUp);
        for (int i = 0; i < engines.size(); i++) {
            cluster.member(i).flags("--storage-backend=" + engines.get(i));
            installEngine(cluster.member(i), earlier);
            if (deployment != null) {
                cluster.member(i).flags(deployment.memberFlag());
            }
        }
        Server first = cluster.start().member(0);
        first.await("the cluster version", () -> first.page("/version").contains("\"etcdcluster\":\"3.5"));
        first.print("user", "add", "root:root");
        first.print("user", "grant-role", "root", "root");
        first.print("user", "add", UpgradeLoad.USER + ":" + UpgradeLoad.USER);
        first.print("role", "add", "writer");
        first.print("role", "grant-permission", "writer", "readwrite", UpgradeLoad.PREFIX, "--prefix");
        first.print("user", "grant-role", UpgradeLoad.USER, "writer");
        first.print("auth", "enable");
        if (deployment != null) {
            deployment.apply(earlier, cluster, 1);
        }
    }

    /** The lease is shorter than the test, so it lasts only while the load renews it. */
    private long grantLease() throws IOException {
        String granted = cluster.member(0).print(ROOT, "lease", "grant", "60");
        return Long.parseLong(granted.split(" ", -1)[1], 16);
    }

    private void restart(Server member, Path home, UpgradeLoad load) throws IOException {
        if (member.isAlive()) {
            assertThat(member.stop()).isZero();
        }
        installEngine(member, home);
        member.program(home.resolve("bin/etcd")).start();
        load.awaitMore();
        load.assertStored(member);
        if (deployment != null) {
            deployment.assertInForce(member);
        }
    }

    /** With {@code --members}, a member that has lost its disk joins again, although both of its peers run the other release. */
    private void replaceDiskIfLastOfItsRelease(Server member, Path home, UpgradeLoad load) throws IOException {
        if (member == cluster.member(2)) {
            assertThat(member.stop()).isZero();
            member.wipe();
            restart(member, home, load);
        }
    }

    /** RocksDB is a separate jar. The first member keeps that of the earlier release, and the others take that of {@code home}. */
    private void installEngine(Server member, Path home) throws IOException {
        if (engines.contains(ROCKSDB)) {
            Path jar = home.equals(earlier) || member == cluster.member(0)
                    ? earlier.resolve(ROCKSDB_JAR)
                    : Path.of(System.getProperty("quoin.rocksdb"));
            Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
            Files.copy(jar, bundles.resolve(ROCKSDB_JAR), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void assertAllMembersHave(UpgradeLoad load) throws IOException {
        for (Server member : cluster.members()) {
            load.assertStored(member);
            assertThat(member.tryPrint("--user=app:app", "put", "/other", "x")).contains("permission denied");
        }
    }

    private void startArchiver(Path home) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                home.resolve("bin/quoin").toString(),
                "archive",
                "run",
                "--endpoints=" + cluster.endpoints(),
                ROOT,
                "--to=" + archive());
        archiver = Program.start(command, Files.createTempFile(directory, "archiver", ".log"));
    }

    private void awaitArchived(String key) {
        archiver.await(
                key + " in the archive",
                () -> Tools.quoin("archive", "get", "--from=" + archive(), "--latest", key)
                                .status()
                        == 0);
    }

    private void assertArchiveRestores(Set<String> keys) throws IOException {
        cluster.member(0).print(ROOT, "put", "last", "x");
        awaitArchived("last");
        assertThat(Tools.quoin("archive", "verify", "--from=" + archive())).matches(output -> output.status() == 0);
        Path snapshot = directory.resolve("exported.db");
        assertThat(Tools.quoin("archive", "export", "--from=" + archive(), "--latest", snapshot.toString()))
                .matches(output -> output.status() == 0);
        try (Server restored = Server.of(QUOIN, directory.resolve("restored")).alwaysEmbedded()) {
            Program.output(
                    Distribution.program("etcdutl"),
                    "snapshot",
                    "restore",
                    snapshot,
                    "--data-dir=" + restored.data(),
                    "--name=" + restored.name(),
                    "--initial-cluster=" + restored.name() + "=" + restored.peerUrl(),
                    "--initial-advertise-peer-urls=" + restored.peerUrl());
            Set<String> found = Set.copyOf(restored.start()
                    .print(ROOT, "get", UpgradeLoad.PREFIX, "--prefix", "--keys-only")
                    .lines()
                    .toList());
            assertThat(keys).allMatch(found::contains);
        }
    }

    /** The number of peers whose announced release matches a pattern. */
    private static long peers(Server member, String release) {
        return member.page("/metrics")
                .lines()
                .filter(line -> line.matches("quoin_network_peer_release\\{.*release=\"" + release + "\".*} 1"))
                .count();
    }

    private String earlierQuoin(Server member, String... arguments) throws IOException {
        ProcessBuilder command =
                new ProcessBuilder(earlier.resolve("bin/quoin").toString(), "--data-dir=" + member.data());
        command.command().addAll(List.of(arguments));
        return Program.output(command);
    }

    private Path earlierJar(String artifact) {
        return earlier.resolve("system/dev/quoin/%1$s/%2$s/%1$s-%2$s.jar".formatted(artifact, LastRelease.VERSION));
    }

    private Path archive() {
        return directory.resolve("archive");
    }
}
