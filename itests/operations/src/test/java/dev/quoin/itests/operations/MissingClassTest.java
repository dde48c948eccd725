package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An update passes its checks, but lacks a class that is loaded later. Nothing waits for ever, and the manual's remedy works. */
final class MissingClassTest {
    private static final String FAILED = "etcdserver: request failed; see the member's log";

    @TempDir
    private Path directory;

    private Server member;

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void aLoginFailsUntilTheLibraryIsReverted() throws IOException {
        member = Members.alone(directory.resolve("data"), "--bcrypt-cost=4")
                .embedded()
                .startReady();
        member.print("put", "k", "kept");
        member.tryPrint("user", "add", "root:r");
        member.tryPrint("user", "grant-role", "root", "root");
        assertThat(member.tryPrint("auth", "enable")).contains("Authentication Enabled");
        updateWithout("BCryptOpenBSDProtocol", "at.favre.lib.bcrypt", "bcrypt");

        assertThat(member.tryPrint("--user=root:r", "get", "k")).contains(FAILED);

        Await.that("the cause is logged").until(() -> member.log().contains("NoClassDefFoundError"));
        assertThat(member.log()).doesNotContain("Exception in thread");
        member.quoin("bundle", "revert", "at.favre.lib.bcrypt");
        assertThat(member.tryPrint("--user=root:r", "get", "k")).contains("kept");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"PinnedRange.Pass, get --prefix k, " + FAILED, "Compactor.1, compact --physical 3, compaction failed"})
    void aRangeOrCompactionFailsAndTheMemberServes(String lost, String command, String error) throws IOException {
        start();
        member.tryPrint("put", "k", "kept again");
        updateWithout(lost, "mvcc", "mvcc");

        assertThat(member.tryPrint(command.split(" "))).contains(error);

        assertThat(member.tryPrint("get", "k")).contains("kept again");
    }

    /** A read that stayed open would hold the compaction back. */
    @Tag("long")
    @Test
    void aFailedReadReleasesItsRevision() throws IOException {
        start();
        updateWithout("PinnedRange.Pass", "mvcc", "mvcc");
        String endpoint = "--endpoints=127.0.0.1:" + member.clientPort();
        assertThat(Etcdctl.run("\nget k --prefix\n\n\n", endpoint, "--command-timeout=60s", "txn")
                        .text())
                .contains(FAILED);
        // The endpoint or the server reports it, whichever is on the stack of the thread that reads.
        assertThat(member.tryPrint("get", "--prefix", "--limit=1", "k"))
                .containsAnyOf(FAILED, "the service failed; see the member's log");
        member.tryPrint("put", "k", "later");

        assertThat(member.tryPrint("compact", "--physical", "3")).contains("compacted revision 3");
    }

    @Tag("long")
    @Test
    void aV2ListingFails() throws IOException {
        start("--enable-v2");
        updateWithout("TreeNode.Listed", "v2store", "v2store");

        member.awaitAnswer("/v2/keys/?recursive=true", "request failed; see the member");
    }

    /** The first is needed to apply a write, the second to save a snapshot. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"WriteTxn, mvcc", "SnapshotCodec, snapshot"})
    void aMemberThatCannotGoOnNamesTheErrorAndStartsWithoutTheJar(String lost, String bundle) throws IOException {
        member = Members.alone(directory.resolve("data"), "--snapshot-count=20").startReady();
        member.print("put", "k", "kept");
        updateWithout(lost, bundle, bundle);

        for (int i = 0; i < 30 && !member.log().contains("the member stops"); i++) {
            member.tryPrint("--command-timeout=2s", "--dial-timeout=2s", "put", "other", "v");
        }

        Await.that("the process ends").until(() -> !member.isAlive());
        assertThat(member.log()).containsPattern("the member failed.*NoClassDefFoundError.*" + lost);
        try (var updates = Files.newDirectoryStream(member.data().resolve("quoin.updates"), bundle + "-*.jar")) {
            Files.delete(updates.iterator().next());
        }
        member.alwaysEmbedded().restart();
        assertThat(member.tryPrint("get", "k")).contains("kept");
    }

    private void start(String... flags) throws IOException {
        member = Members.embedded(directory.resolve("data"), flags).startReady();
        member.tryPrint("put", "k", "kept");
    }

    private void updateWithout(String lost, String bundle, String artifact) throws IOException {
        Path jar = Repacked.without(".*/" + lost + ".class", artifact, "9.0.0", directory);
        member.quoin("bundle", "update", bundle, jar.toString());
    }
}
