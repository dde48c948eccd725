package dev.quoin.itests.operations;

import static dev.quoin.api.providers.CoreService.WAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.providers.CoreService;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Third parties' providers of core services on one member. */
final class ProvidersTest {
    private static final String NAME = "com.example.provider";
    private static Wrappers wrappers;

    @TempDir
    Path directory;

    private Server member;

    @BeforeAll
    static void compile(@TempDir Path shared) throws IOException {
        wrappers = new Wrappers(shared);
    }

    @BeforeEach
    void create() {
        member = Members.embedded(directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    @Tag("long")
    void wrappersChainByRankingAndThenByNameInAnyOrderOfStarts() throws IOException {
        start();
        install(wrappers.bundle("c", WAL, 100, true));
        install(wrappers.bundle("a", WAL, 50, true));
        install(wrappers.bundle("b", WAL, 100, false));
        assertChain("b", "c", "a");
        member.restart();
        assertChain("b", "c", "a");

        member.quoin(
                "bundle",
                "update",
                "a",
                wrappers.write(wrappers.bundle("a", WAL, 200, true)).toString());
        assertChain("a", "b", "c");
        member.quoin("bundle", "update", "wal");
        member.quoin("bundle", "update", "server");
        assertChain("a", "b", "c");
        member.quoin("bundle", "uninstall", "b");
        assertChain("a", "c");

        assertThat(install(wrappers.bundle("d", WAL, 0, false))).contains("the WAL of d is not in use");
        assertThat(member.quoin("status")).contains("WAL: d 1.0.0, ranking 0, not in use");
    }

    @Test
    @Tag("long")
    void aWrapperThatFetchesItsProviderOnceFollowsEachChangeBelowIt() throws IOException {
        start();
        install(wrappers.activated("a", 200, WAL));
        member.quoin("bundle", "update", "wal");
        assertChain("a");
        install(wrappers.activated("b", 100, WAL));
        install(wrappers.bundle("c", WAL, 50, false));
        assertChain("a", "b", "c");
        member.restart();
        assertChain("a", "b", "c");

        install(wrappers.bundle("d", WAL, 300, false));
        member.quoin(
                "bundle",
                "update",
                "b",
                wrappers.write(wrappers.activated("b", 150, WAL)).toString());
        assertChain("d", "a", "b", "c");
        member.quoin("bundle", "uninstall", "d");

        install(wrappers.bundle("disk", CoreService.DISK, 100, false));
        member.quoin("bundle", "uninstall", "disk");
        member.quoin("bundle", "stop", "wal");
        member.quoin("bundle", "start", "wal");
        member.quoin("bundle", "uninstall", "c");
        assertChain("a", "b");
        assertThat(fails(
                        "bundle",
                        "install",
                        wrappers.write(wrappers.bundle("c", WAL, 50, false).text("fault", "loses"))
                                .toString()))
                .contains("nothing was installed");
        assertChain("a", "b");
    }

    /** Each start of this bundle restarts Quoin's WAL on the new disk, which is below the bundle's other wrapper. */
    @Test
    @Tag("long")
    void aBundleThatChangesItsOwnNextProviderIsNotRestartedForEver() throws IOException {
        start();
        install(wrappers.activated("both", 100, CoreService.DISK, WAL));
        assertServes();
        assertThat(member.quoin("status")).contains("disk: both", "WAL: both");
    }

    private void assertChain(String... names) throws IOException {
        assertServes();
        assertThat(member.quoin("status").lines().filter(line -> line.startsWith("provider")))
                .allMatch(line -> line.endsWith("wraps the next provider"))
                .map(line -> line.split(" +", -1)[2])
                .containsExactly(names);
        for (String name : names) {
            assertThat(wrappers.takeCalls(name)).as(name).isPositive();
        }
    }

    @Test
    void aStoppedProviderIsWaitedForUntilItIsStartedOrUninstalled() throws IOException {
        start();
        member.quoin("bundle", "install", wrappers.jar(NAME, WAL, "").toString());
        assertThat(member.quoin("bundle", "stop", NAME)).contains("not serving", "quoin bundle start " + NAME);
        awaitStatus("waiting for the bundle " + NAME + " (WAL)");
        assertThat(member.quoin("bundle", "start", NAME)).contains("serving again");
        assertChain(NAME);

        member.quoin("bundle", "stop", NAME);
        member.quoin("bundle", "uninstall", NAME);
        member.restart();
        assertChain();
    }

    @Test
    @Tag("long")
    void aBadProviderIsRolledBackAtItsInstallAndItsUpdate() throws IOException {
        start();
        for (String row : List.of(
                "WAL/activate throws/the provider fails",
                "WAL/open errs/the provider fails",
                "WAL/takeContent errs/the provider fails",
                "WAL/save throws/the provider fails",
                "WAL/loses/the log ends at index",
                "WAL/elsewhere/there is no log",
                "WAL/scrambles/is not the one that was written",
                "MVCC/open errs/the provider fails",
                "MVCC/forgets/the keys are at revision 0",
                "AUTH/forgets/the users and roles are at revision 0",
                "RAFT/start throws/the provider fails",
                "V2_STORE/create throws/the provider fails",
                "PEER_TRANSPORT/open throws/the provider fails",
                "DISK/open throws/the provider fails")) {
            String[] cells = row.split("/", -1);
            String jar =
                    wrappers.jar(NAME, CoreService.valueOf(cells[0]), cells[1]).toString();
            assertThat(fails("bundle", "install", jar))
                    .as(row)
                    .contains(cells[2], "nothing was installed")
                    .doesNotContain("failed too");
            assertChain();
        }
        member.quoin("bundle", "install", wrappers.jar(NAME, WAL, "").toString());
        for (String fault : List.of("loses", "save throws")) {
            assertThat(fails(
                            "bundle",
                            "update",
                            NAME,
                            wrappers.jar(NAME, WAL, fault).toString()))
                    .contains("rolled back to the previous version");
            assertChain(NAME);
        }
        assertThat(member.log()).doesNotContain("repair the", "rebuilding the backend");
    }

    @Test
    @Tag("long")
    void aBadProviderThatArrivesWithItsConfigurationIsStopped() throws IOException {
        Path etc = Files.createDirectories(directory.resolve("etc"));
        member = Members.alone(directory.resolve("data")).variable("QUOIN_CONFIG_DIR", etc.toString());
        start();
        assertThat(install(wrappers.configured(NAME, WAL).text("fault", "loses")))
                .contains("waits for the configuration");
        Files.writeString(etc.resolve(NAME + ".cfg"), "key = value\n");
        Await.until("the rollback", () -> member.log().contains("stopping the bundle " + NAME));
        member.awaitReady();
        assertChain();
        assertThat(member.quoin("bundles")).containsPattern(NAME + " .* stopped");
    }

    @Test
    @Tag("long")
    void dataIsNotSetAsideWhileItsLogStaysElsewhere() throws IOException {
        Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
        Files.copy(wrappers.jar(NAME, WAL, "outside"), bundles.resolve(NAME + ".jar"));
        start();
        member.stop();
        Files.writeString(member.data().resolve("member/snap/departure"), "given-up\n");
        Map<Path, Integer> files = files();
        member.commandLine(List.of(
                        "--data-dir=" + member.data(),
                        "--listen-client-urls=" + member.endpoint(),
                        "--advertise-client-urls=" + member.endpoint(),
                        "--listen-peer-urls=" + member.peerUrl(),
                        "--members=default=" + member.peerUrl()))
                .launch();
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.log()).contains("cannot set the data aside");
        assertThat(files()).isEqualTo(files);
    }

    @Test
    @Tag("long")
    void aProviderThatHangsIsRolledBack() throws IOException {
        start();
        assertThat(fails(
                        "bundle",
                        "install",
                        wrappers.jar(NAME, WAL, "open hangs").toString()))
                .contains(NAME + " did not return from", "nothing was installed")
                .doesNotContain("failed too");
        assertChain();
    }

    /** On the engine {@code memory}, a directory without the log has nothing that shows that it is not empty. */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"elsewhere", "scrambles"})
    void aWalWithFilesOfItsOwnIsNeverReplaced(String fault) throws IOException {
        Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
        Path jar = wrappers.jar(NAME, WAL, fault);
        Files.copy(jar, bundles.resolve(NAME + ".jar"));
        member.flags(fault.equals("elsewhere") ? "--storage-backend=memory" : "--storage-backend=xodus");
        start();
        assertThat(fails("bundle", "uninstall", NAME)).contains(NAME + " stays installed", "is not found whole");
        assertChain(NAME);
        member.stop();
        String data = "--data-dir=" + member.data();
        Output defrag = Etcdutl.run("defrag", data);
        assertThat(defrag.status()).as(defrag.text()).isZero();
        Map<Path, Integer> files = files();
        assertThat(Etcdutl.run("write-back", data).text()).contains("was written through " + NAME);
        Files.delete(bundles.resolve(NAME + ".jar"));
        for (String[] command : List.of(
                new String[] {"defrag", data},
                new String[] {"write-back", data},
                new String[] {"rebuild", data, "--endpoints=" + member.endpoint()},
                new String[] {"migrate", data, "--target-version=3.6"},
                new String[] {"backup", data, "--backup-dir=" + directory.resolve("backup")})) {
            Output output = Etcdutl.run(command);
            assertThat(output.text()).contains("waiting for the bundle " + NAME);
            assertThat(output.status()).isNotZero();
        }

        member.launch();
        Path requirement = member.data().resolve("member/snap/" + NAME + ".required");
        awaitStatus("waiting for the bundle " + NAME + " (WAL)");
        assertThat(fails("status")).contains("delete " + requirement);
        assertThat(files()).isEqualTo(files);
        member.quoin("bundle", "install", jar.toString());
        member.awaitReady();
        assertChain(NAME);
        member.stop();

        Files.delete(bundles.resolve(NAME + ".jar"));
        Files.delete(requirement);
        files = files();
        member.launch();
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.log()).contains("was written with the WAL of " + NAME + " 1.0.0");
        assertThat(files()).isEqualTo(files);
    }

    @Test
    @Tag("long")
    void aLostWrapperIsGivenUpAsPrintedAndTheToolsReadItsFiles() throws IOException {
        member.flags("--snapshot-count=2");
        start();
        member.quoin(
                "bundle", "install", wrappers.jar(NAME, CoreService.DISK, "").toString());
        member.stop();
        Output defrag = Etcdutl.run("defrag", "--data-dir=" + member.data());
        assertThat(defrag.status()).as(defrag.text()).isZero();

        Files.delete(member.data().resolve("quoin.bundles/" + NAME + ".jar"));
        member.launch();
        awaitStatus("waiting for the bundle " + NAME + " (disk)");
        Files.delete(Path.of(fails("status").replaceFirst("(?s).*delete (\\S+).*", "$1")));
        member.awaitReady();
        assertChain();
    }

    @Test
    @Tag("long")
    void aReplacedBundleWithOneMoreComponentIsTakenBack() throws IOException {
        Deployer deployer = new Deployer(directory.resolve("operator"));
        deployer.trustedBy(member);
        deployer.use("--endpoints=" + member.endpoint());
        start();
        TestJar jar = TestJar.copyOf(Repacked.original("wal"));
        jar.header("Service-Component", jar.headers().getValue("Service-Component") + ",extra.xml")
                .text("extra.xml", """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="extra" immediate="true">
                  <implementation class="java.lang.Object"/>
                </scr:component>
                """);
        for (String[] back : List.of(new String[] {"bundle", "revert", "wal"}, new String[] {
            "bundle", "update", "wal", Repacked.original("wal").toString()
        })) {
            member.quoin("bundle", "update", "wal", wrappers.write(jar).toString());
            assertThat(member.quoin("status")).containsPattern("provider +WAL: dev.quoin.wal .* in use");
            member.quoin(back);
            assertServes();
        }

        member.quoin("bundle", "revert", "wal");
        String file = "{bundles: '%s', trial: 0s}";
        deployer.succeeds("apply", deployer.text(file.formatted(wrappers.write(jar))));
        deployer.succeeds("rollback");
        assertChain();

        deployer.succeeds("apply", deployer.text(file.formatted(Repacked.version("wal", "9.0.0", directory))));
        deployer.succeeds("apply", deployer.text(file.formatted(wrappers.write(jar))));
        deployer.succeeds("rollback");
        assertThat(member.quoin("status")).contains("WAL: dev.quoin.wal 9.0.0");
        deployer.awaitConverged();
    }

    private void start() throws IOException {
        member.startReady();
        Cluster.put(member, "first", "kept");
    }

    private String install(TestJar jar) throws IOException {
        return member.quoin("bundle", "install", wrappers.write(jar).toString());
    }

    private String fails(String... command) {
        Output output = member.tryQuoin(command);
        assertThat(output.status()).as(output.text()).isNotZero();
        return output.text();
    }

    private void awaitStatus(String text) {
        Await.until(text, () -> member.tryQuoin("status").text().contains(text));
    }

    private void assertServes() throws IOException {
        Cluster.put(member, "next", "v");
        assertThat(member.print("get", "first")).contains("kept");
    }

    /** Returns a hash of each of the member's files, apart from the WAL's reserved segments. */
    private Map<Path, Integer> files() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(member.data().resolve("member"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.toString().endsWith(".tmp") && !file.toString().contains("/backend/")) {
                    hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }
}
