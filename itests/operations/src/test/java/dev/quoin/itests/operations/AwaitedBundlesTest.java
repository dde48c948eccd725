package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While {@code peer} or {@code auth} is stopped, no other operation starts the member, which would fail without it. */
final class AwaitedBundlesTest {
    private static final String WAITS = "waiting for all bundles to start";

    @TempDir
    static Path directory;

    private static Server member;

    @BeforeAll
    static void startWithAuthentication() throws IOException {
        member = Members.alone(directory.resolve("data"), "--bcrypt-cost=4")
                .embedded()
                .startReady();
        member.tryPrint("put", "k", "kept");
        member.tryPrint("user", "add", "root:r");
        member.tryPrint("user", "grant-role", "root", "root");
        assertThat(member.tryPrint("auth", "enable")).contains("Authentication Enabled");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @AfterEach
    void servesItsDataAndNeverFailed() throws IOException {
        member.awaitReady();
        assertThat(member.tryPrint("--user=root:r", "get", "k")).contains("kept");
        assertThat(member.log()).doesNotContain("failed to start the member");
    }

    @Test
    void theFirstOfTwoBundlesDoesNotStartTheMember() throws IOException {
        member.quoin("bundle", "stop", "peer");
        member.quoin("bundle", "stop", "auth");

        assertThat(member.quoin("bundle", "start", "peer")).contains("dev.quoin.auth is not running");
        assertThat(member.tryQuoin("status").text()).doesNotContain(WAITS);
        assertThat(member.quoin("bundle", "start", "auth")).contains("serving again");
    }

    /** The refresh stops {@code auth}, and leaves {@code server} running. */
    @Test
    void theMemberWaitsWhileALibraryOfAuthIsUpdated() throws IOException {
        assertThat(member.quoin("bundle", "update", "at.favre.lib.bcrypt")).contains("was replaced by");
    }

    /** The waiting member looks every 10 ms, so it takes several rounds to meet a short gap before the rollback. */
    @ParameterizedTest
    @CsvSource({"auth, auth, 1", "peer, peer, 1", "at.favre.lib.bcrypt, bcrypt, 12"})
    void theMemberWaitsForTheRollbackOfAFailedUpdate(String bundle, String artifact, int rounds) throws IOException {
        String jar = Repacked.unresolvable(artifact, "9.0.0", directory).toString();
        for (int round = 0; round < rounds; round++) {
            assertThat(member.tryQuoin("bundle", "update", bundle, jar).text())
                    .contains("not.there", "rolled back to the previous version");
        }
    }

    /** An update of {@code api} restarts both of the others. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "operations", "api"})
    void anUpdateNeitherStartsTheMemberNorForgetsWhatItLacks(String updated) throws IOException {
        member.quoin("bundle", "stop", "auth");

        member.quoin("bundle", "update", updated);
        member.awaitAnswer("/readyz", "dev.quoin.auth is not running (quoin bundle start auth)");
        Await.that("no member is starting")
                .until(() -> !member.tryQuoin("status").text().contains(WAITS));
        assertThat(member.quoin("bundle", "update", "wal")).doesNotContain("quorum");
        assertThat(member.quoin("bundle", "start", "auth")).contains("serving again");
    }
}
