package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.release.Releases;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LaunchTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "," + Releases.V3_5,
        "3.4," + Releases.V3_4,
        "3.5," + Releases.V3_5,
        "3.6," + Releases.V3_6,
        "3.7," + Releases.V3_7
    })
    void printsFourLinesOfVersionAtEachLevel(String level, String version) throws IOException {
        Launched launched = level == null
                ? Launched.with(directory, "--version")
                : Launched.with(directory, "--version", "--compatibility-level=" + level);
        assertThat(launched.status()).isZero();
        assertThat(launched.out().lines()).hasSize(4).first().isEqualTo("etcd Version: " + version);
        assertThat(launched.out())
                .contains("\nGit SHA: ", "\nGo Version: ", "\nGo OS/Arch: ")
                .containsPattern("\\(Quoin \\d+\\.\\d+\\.\\d+");
    }

    @Test
    void printsTheVersionOfTheLevelInTheEnvironment() throws IOException {
        Map<String, String> variables = Map.of("ETCD_COMPATIBILITY_LEVEL", "3.7");
        assertThat(Launched.with(directory, variables, List.of("--version")).out())
                .startsWith("etcd Version: " + Releases.V3_7 + "\n");
        assertThat(Launched.with(directory, variables, List.of("--version", "--compatibility-level=3.4"))
                        .out())
                .startsWith("etcd Version: 3.4.23\n");
    }

    @Test
    void explainsEveryFlagOnStandardOutput() throws IOException {
        Launched launched = Launched.with(directory, "-h=false");
        assertThat(launched.status()).isZero();
        assertThat(launched.plan()).isEmpty();
        assertThat(launched.err()).startsWith("Usage:");
        for (Flag flag : FlagTable.load().all()) {
            assertThat(launched.out()).contains("\n  --" + flag.name());
        }
    }

    @Test
    void beginsItsHelpWithTheFlagsOfANewcomer() throws IOException {
        List<String> named = Pattern.compile("(?<= --)[a-z-]+")
                .matcher(Launched.with(directory, "--help").out().split("\nA flag starts", 2)[0])
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(named)
                .contains("name", "data-dir", "members", "auto-compaction-retention", "enable-console")
                .isSubsetOf(FlagTable.load().all().stream().map(Flag::name).toList());
    }

    @Test
    void logsJsonUnlessTheLevelIs34() throws IOException {
        assertThat(Launched.with(directory, "foo").log())
                .singleElement()
                .asString()
                .contains("\"level\":\"warn\"", "\"msg\":\"failed to verify flags\"")
                .contains("\"error\":\"'foo' is not a valid flag\"");
        assertThat(Launched.with(directory, "--compatibility-level", "3.4", "--logger=zap", "foo")
                        .log())
                .singleElement()
                .asString()
                .startsWith("{\"level\":\"warn\"");
    }

    @Test
    void ignoresFlagsOfOtherLevelsWithWarningUnlessTheyProtect() throws IOException {
        Launched launched = Launched.with(
                directory, "--compatibility-level=3.4", "--data-dir=x", "--tls-min-version=TLS1.3", "--max-learners=3");
        assertThat(launched.configuration(Configurations.ENDPOINT)).containsEntry("tls-min-version", "TLS1.3");
        assertThat(launched.log())
                .filteredOn(line -> line.contains("another version"))
                .singleElement()
                .asString()
                .contains("--max-learners");
    }

    @Test
    void warnsOfWhatIsNotActedOn() throws IOException {
        Launched launched = Launched.with(directory, "--backend-bbolt-freelist-type=map", "--data-dir=x");
        assertThat(launched.plan()).isPresent();
        assertThat(launched.log()).singleElement().asString().contains("not acted on");
    }

    @Test
    void takesVariablesForFlagsThatAreNotGiven() throws IOException {
        Launched launched = Launched.with(
                directory,
                Map.of("ETCD_NAME", "one", "ETCD_PRE_VOTE", "false", "OTHER", "x"),
                List.of("--data-dir", "x", "--heartbeat-interval", "50"));
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("name", "one")
                .containsEntry("pre-vote", false)
                .containsEntry("heartbeat-interval", 50L)
                .containsEntry("initial-cluster", "one=http://localhost:2380");
    }

    @Test
    void namesDirectoryAfterMember() throws IOException {
        Launched launched = Launched.with(directory, "--name=one");
        assertThat(launched.settings().text("data-dir")).isEqualTo("one.etcd");
        assertThat(launched.log()).singleElement().asString().contains("'data-dir' was empty; using default");
    }

    @Test
    void looksAtInitialClusterOnlyWhereThereIsNoLogYet() throws IOException {
        Path wal = Files.createDirectories(directory.resolve("data/member/wal"));
        String[] arguments = {"--data-dir=" + directory.resolve("data"), "--initial-cluster=x=http://localhost:2380"};
        assertThat(Launched.with(directory, arguments).status()).isEqualTo(1);
        Files.createFile(wal.resolve("0000000000000000-0000000000000000.wal"));
        assertThat(Launched.with(directory, arguments).plan()).isPresent();
    }
}
