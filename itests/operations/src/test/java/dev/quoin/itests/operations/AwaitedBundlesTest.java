package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While {@code peer} or {@code auth} is stopped, no other operation starts the member, which would fail without it. */
final class AwaitedBundlesTest {
    private static final String WAITS = "waiting for all bundles to start";

    @TempDir
    static Path directory;

    private static LiveMember member;

    @BeforeAll
    static void startWithAuthentication() throws IOException {
        member = LiveMember.start(directory.resolve("data"), "--bcrypt-cost=4");
        member.etcdctl("put", "k", "kept");
        member.etcdctl("user", "add", "root:r");
        member.etcdctl("user", "grant-role", "root", "root");
        assertThat(member.etcdctl("auth", "enable")).contains("Authentication Enabled");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @AfterEach
    void servesItsDataAndNeverFailed() throws IOException {
        member.awaitReady();
        assertThat(member.etcdctl("--user=root:r", "get", "k")).contains("kept");
        assertThat(member.log()).doesNotContain("failed to start the member");
    }

    @Test
    void theFirstOfTwoBundlesDoesNotStartTheMember() throws IOException {
        member.done("bundle", "stop", "peer");
        member.done("bundle", "stop", "auth");

        assertThat(member.done("bundle", "start", "peer")).contains("dev.quoin.auth is not running");
        assertThat(member.quoin("status").text()).doesNotContain(WAITS);
        assertThat(member.done("bundle", "start", "auth")).contains("serving again");
    }

    @Test
    void aLaterRevisionOfOperationsStartsTheMemberThatAnEarlierOneStopped() throws IOException {
        member.done("bundle", "stop", "peer");
        member.done("bundle", "update", "operations");

        member.done("bundle", "start", "peer");
    }

    /** An update of {@code api} restarts {@code operations} too, which then no longer knows what it stopped. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "api"})
    void anUpdateThatRestartsTheServerBundleDoesNotStartTheMember(String updated) throws IOException {
        member.done("bundle", "stop", "auth");

        member.done("bundle", "update", updated);
        member.awaitAnswer("/readyz", WAITS);
        member.done("bundle", "start", "auth");
    }
}
