package dev.quoin.ctl.quoin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class QuoinTest {
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = Quoin.commandLine();
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        return line.execute(arguments);
    }

    @Test
    void helpNamesEveryCommandAndWhereToBegin() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString())
                .contains("status", "bundles", "bundle", "backend", "defrag", "features", "follow", "cancel")
                .contains("Begin with 'quoin status'")
                .containsSubsequence("cluster", "--endpoints", "quoin.sock", "Commands:");
    }

    @Test
    void versionNeedsNoMember() {
        assertThat(run("version")).isZero();
        assertThat(out.toString()).startsWith("quoin version: ").hasLineCount(1);
    }

    @Test
    void bootstrapLeavesItsRequestOnlyForAMemberThatWaitsWithoutData() throws IOException {
        Path snap = directory.resolve("member/snap");
        String[] command = {"bootstrap", "--data-dir=" + directory, "--wait=0"};
        assertThat(run(command)).isEqualTo(1);
        assertThat(err.toString()).contains("no member with --members has started");
        assertThat(directory).isEmptyDirectory();

        Files.createFile(Files.createDirectories(snap).resolve("new-id"));
        assertThat(run(command)).isZero();
        Files.delete(snap.resolve("bootstrap"));

        Files.createDirectory(snap.resolve("backend"));
        assertThat(run(command)).isEqualTo(1);
        assertThat(err.toString()).contains("has a cluster's data");
        assertThat(snap.resolve("bootstrap")).doesNotExist();
    }

    @Test
    void whatIsNotUnderstoodIsAnsweredWithTheUsage() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString()).contains("missing command", "Usage: quoin");
        assertThat(run("bundle")).isEqualTo(2);
        assertThat(err.toString()).contains("stop, start, update or revert");
    }

    @Test
    void aLimitThatMembersWouldIgnoreIsNotStored() {
        assertThat(run("limit", "set", "--endpoints=127.0.0.1:1", "--keys=1", "--prefix=" + "p".repeat(1_000)))
                .isEqualTo(1);
        assertThat(err.toString()).contains("the name is too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data-dir=DIR status", "status --data-dir=DIR", "backend --data-dir=DIR list"})
    void aDirectoryWithoutAMemberIsRefusedWithAdvice(String line) {
        String named = directory.toString();
        assertThat(run(line.replace("DIR", named).split(" "))).isEqualTo(1);
        assertThat(err.toString()).contains("no member is running on " + named, "Check that it is running");
    }
}
