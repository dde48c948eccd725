package dev.quoin.itests.operations;

import static dev.quoin.api.providers.CoreService.DISK;
import static dev.quoin.api.providers.CoreService.WAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills a member after each file operation of a command of {@code bin/quoin}. The next start must serve all keys, with the bundles,
 * providers and engine from before the command or with those from after it.
 */
@Tag("long")
final class KilledCommandsTest {
    private static final String PROVIDER = "com.example.provider";
    private static final int KEYS_BEFORE_EACH_COMMAND = 3;

    private record Run(
            String command, int keys, List<String> before, List<String> after, List<KillPoints.Point> points) {}

    @TempDir
    Path directory;

    private final List<Run> runs = new ArrayList<>();
    private Path files;
    private Server member;

    @BeforeEach
    void create() throws IOException {
        files = Files.createDirectory(directory.resolve("files"));
        member = Members.alone(files.resolve("data"), "--heartbeat-interval=10", "--election-timeout=100");
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void bundlesAreInstalledUpdatedAndUninstalledWhollyOrNotAtAll() throws IOException {
        member.startReady();
        trace("bundle", "install", ThirdParty.engine(directory, "1.0.0"), ThirdParty.codec(directory, "1.0.0"));
        trace("bundle", "update", "com.example.engine", ThirdParty.engine(directory, "2.0.0"));
        // The launcher makes this update, because another bundle imports a package.
        trace("bundle", "update", "com.example.codec", ThirdParty.codec(directory, "1.1.0"));
        trace("bundle", "uninstall", "com.example.engine");
        trace("bundle", "update", "wal", Repacked.version("wal", "9.0.0", directory));
        trace("bundle", "revert", "wal");
        member.quoin(
                "bundle",
                "update",
                "v2",
                Repacked.version("v2", "9.0.0", directory).toString());
        trace("bundle", "uninstall", "v2");
        startAfterEachKill(() -> {});
    }

    @Test
    void noChangeOfAProviderLeavesTheMemberWaiting() throws IOException {
        Wrappers wrappers = new Wrappers(directory);
        member.startReady();
        trace("bundle", "install", wrappers.jar(PROVIDER, WAL, ""));
        trace("bundle", "update", PROVIDER, withSecondService(wrappers));
        trace("bundle", "revert", PROVIDER);
        member.quoin("bundle", "update", PROVIDER, withSecondService(wrappers).toString());
        trace("bundle", "uninstall", PROVIDER);
        startAfterEachKill(() -> {});
    }

    private static Path withSecondService(Wrappers wrappers) throws IOException {
        return wrappers.write(wrappers.activated(PROVIDER, 100, DISK, WAL).version("2.0.0"));
    }

    @Test
    void aSwitchLeavesOneEngineWithAllKeys() throws IOException {
        member.flags("--snapshot-count=5").startReady();
        trace("backend", "switch", "mvstore");
        trace("backend", "switch", "memory");
        trace("backend", "switch", "xodus");
        startAfterEachKill(() -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory"})
    void aRewriteLosesNothingAndCanBeRepeated(String engine) throws IOException {
        member.flags("--snapshot-count=5", "--storage-backend=" + engine);
        KilledMember.write(member.startReady(), 0, 12);
        member.quoin(
                "bundle",
                "install",
                Rotating.withKeys("1").write(directory.resolve("rotating.jar")).toString());
        List<KillPoints.Point> points = KillPoints.ofProcess(member.pid(), files, () -> member.quoin("rewrite"));
        member.stop();
        member.alwaysEmbedded();
        KilledMember.forEach("rewrite", points, point -> {
            point.restoreTo(files);
            KilledMember.assertServes(member.startReady(), 12);
            assertThat(member.quoin("rewrite")).contains("the files have the keys [1]");
            member.stop();
        });
    }

    @Test
    void aMemberThatIsKilledWhileItTurnsEncryptionOnFinishesThatByItself() throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "current = none");
        member.flags("--snapshot-count=5", "--encryption-key-file=" + keys);
        KilledMember.write(member.startReady(), 0, 12);
        Cluster.put(member, "secret", Rotating.SECRET);
        assertThat(Rotating.inClear(member.data())).isNotEmpty();
        List<KillPoints.Point> points = KillPoints.ofProcess(member.pid(), files, () -> {
            Files.writeString(keys, "current = k1\nk1 = " + "A".repeat(43) + "=");
            member.awaitLine("the data directory was rewritten");
        });
        member.stop();
        member.alwaysEmbedded();
        KilledMember.forEach("encryption", points, point -> {
            point.restoreTo(files);
            member.startReady();
            Await.that("encrypted files")
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> member.quoin("status").contains("all files use the key k1"));
            assertThat(member.print("get", "secret")).contains(Rotating.SECRET);
            KilledMember.assertServes(member, 12);
            member.stop();
            assertThat(Rotating.inClear(member.data())).isEmpty();
        });
    }

    @Test
    void aDeploymentIsCompletedOrUndone() throws IOException {
        Wrappers wrappers = new Wrappers(directory);
        Deployer deployer = new Deployer(directory.resolve("operator"));
        deployer.use("--endpoints=" + member.endpoint());
        deployer.trustedBy(member).startReady();
        deployer.succeeds(
                "apply", deployer.text("{bundles: ['%s'], trial: 0s}".formatted(wrappers.jar(PROVIDER, WAL, ""))));
        // It takes nothing from the environment, because the later starts are embedded.
        String file = deployer.text("""
                bundles: %s
                configurations: {com.example.rule: {prefix: forbidden/, member: m}}
                required-filters: [com.example.rule]
                engine: mvstore
                trial: 1s
                """.formatted(List.of(deployer.rule(1, ""), withSecondService(wrappers))));
        trace("deploy apply", () -> deployer.succeeds("apply", file));
        startAfterEachKill(deployer::awaitConverged);
    }

    private void trace(Object... words) throws IOException {
        String[] arguments = Stream.of(words).map(Object::toString).toArray(String[]::new);
        trace(String.join(" ", arguments), () -> member.quoin(arguments));
    }

    private void trace(String name, KillPoints.Command command) throws IOException {
        int keys = (runs.size() + 1) * KEYS_BEFORE_EACH_COMMAND;
        KilledMember.write(member, keys - KEYS_BEFORE_EACH_COMMAND, keys);
        List<String> before = software();
        List<KillPoints.Point> points = KillPoints.ofProcess(member.pid(), files, command);
        List<String> after = software();
        assertThat(after).as(name).isNotEqualTo(before);
        runs.add(new Run(name, keys, before, after, points));
    }

    /** @param settle waits for what the member still does about the command while it serves */
    private void startAfterEachKill(Runnable settle) throws IOException {
        member.stop();
        member.alwaysEmbedded();
        for (Run run : runs) {
            KillPoints.Point last = run.points().get(run.points().size() - 1);
            KilledMember.forEach(run.command(), run.points(), point -> {
                point.restoreTo(files);
                member.startReady();
                settle.run();
                KilledMember.assertServes(member, run.keys());
                // Components start in the background.
                Await.that("the old software or the new")
                        .pollInterval(Duration.ofMillis(500))
                        .untilAsserted(() -> assertThat(software())
                                .isIn(point.equals(last) ? List.of(run.after()) : List.of(run.before(), run.after())));
                member.stop();
            });
        }
    }

    /**
     * Returns the bundles with their versions and states, the providers, and the engine. The column UPDATED is left out, because a
     * deployment is undone by an update to the earlier jar.
     */
    private List<String> software() throws IOException {
        return Stream.concat(
                        member.quoin("bundles").lines(),
                        member.quoin("status").lines().filter(line -> line.matches("(provider|backend) .*")))
                .map(line -> line.replaceAll(" +", " ").replaceFirst("^(backend \\w+).*", "$1"))
                .map(line -> line.replaceFirst(" yes$", ""))
                .sorted()
                .toList();
    }
}
