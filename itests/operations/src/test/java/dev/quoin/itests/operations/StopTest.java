package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A bundle that is needed is stopped, and stays so for a while. One member for all tests: each starts what it stopped. */
@ExtendWith(SharedMember.class)
final class StopTest {
    @TempDir
    static Path directory;

    private static Server member;

    @BeforeAll
    static void start(Server shared) {
        member = shared;
    }

    static List<String> needed() {
        return Extent.of(List.of("wal", "v3"), List.of("server", "peer", "mvcc", "backend.xodus", "env"));
    }

    @ParameterizedTest
    @MethodSource("needed")
    void whatIsMissingIsNamedEverywhere(String name) throws IOException {
        try (Load load = new Load(member)) {
            load.awaitMore(20);
            assertThat(member.quoin("bundle", "stop", name)).contains("stopped; the member is not serving");

            Status refused = load.put();
            assertThat(refused.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(refused.getDescription()).contains("dev.quoin." + name);
            member.awaitAnswer("/readyz", "dev.quoin." + name + " is not running (quoin bundle start " + name + ")");
            assertThat(member.log()).contains("the member is not serving: dev.quoin." + name);
            Output status = member.tryQuoin("status");
            assertThat(status.status()).isEqualTo(1);
            assertThat(status.text()).contains("not serving: dev.quoin." + name).doesNotContainPattern("revision +0");
            assertThat(member.quoin("bundles")).containsPattern("dev\\.quoin\\." + name + " .*stopped");

            assertThat(member.quoin("bundle", "start", name)).contains("started; the member is serving again");
            assertThat(load.put().isOk()).as("served at once").isTrue();
            load.awaitMore(20);
            assertThat(load.errors()).isEmpty();
        }
        assertThat(member.isAlive()).isTrue();
    }

    @Test
    void aPageSaysWhoWouldAnswerForIt() throws IOException {
        assertThat(member.quoin("bundle", "stop", "metrics")).contains("stopped");
        member.awaitAnswer("/metrics", "this path is temporarily unavailable: dev.quoin.metrics is not running");
        assertThat(member.quoin("bundle", "start", "metrics")).contains("started");
        member.awaitAnswer("/metrics", "etcd_server_has_leader");
    }

    @Test
    void theSocketIsForItsUserAlone() throws IOException {
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(member.data().resolve("quoin.sock"))))
                .isEqualTo("rw-------");
    }

    @Test
    void refusalsSayWhatToDo() throws IOException {
        Output unknown = member.tryQuoin("bundle", "stop", "v");
        assertThat(unknown.status()).isEqualTo(1);
        assertThat(unknown.text()).contains("no bundle v is installed", "Did you mean");

        Output base = member.tryQuoin("bundle", "update", "org.apache.felix.scr");
        assertThat(base.status()).isEqualTo(1);
        assertThat(base.text()).contains("part of the OSGi runtime", "restart the member");

        Output engine = member.tryQuoin("backend", "switch", "bolt");
        assertThat(engine.status()).isEqualTo(1);
        assertThat(engine.text()).contains("no storage engine bolt is installed", "xodus");

        assertThat(member.tryQuoin("bundle").status()).isEqualTo(2);
        assertThat(member.tryQuoin("--help").text())
                .contains("quoin status", "bundle", "backend", "defrag", "features");
    }

    @Test
    void anotherDirectoryHasNoMember() throws IOException {
        Output nobody = Members.script(member, "status", "--data-dir", directory.toString());
        assertThat(nobody.status()).isEqualTo(1);
        assertThat(nobody.text()).contains("no member is running on", "--data-dir");
    }

    @Test
    void theScriptPrintsItsVersion() throws IOException {
        assertThat(Members.script(member, "--version").text()).matches("quoin version: \\d+\\.\\d+\\.\\d+.*\n");
    }

    @Test
    void answersAreTablesOrJson() throws IOException {
        assertThat(member.quoin("status")).containsPattern("state +serving").contains("xodus");
        assertThat(member.quoin("-w", "json", "status"))
                .startsWith("{\"name\":\"m\"")
                .contains("\"ready\":true");
        assertThat(member.quoin("backend", "list")).contains("xodus", "memory");
        assertThat(member.quoin("features")).containsPattern("api-v3 +yes");
        assertThat(member.quoin("bundles", "--all")).contains("io.netty.common");
        assertThat(member.quoin("bundles", "-w", "json")).startsWith("{").contains("\"name\":\"dev.quoin.v3\"");
        assertThat(member.quoin("backend", "list", "-w", "json"))
                .startsWith("{")
                .contains("\"name\":\"memory\"");
        assertThat(member.quoin("features", "-w", "json")).startsWith("{").contains("\"name\":\"api-v3\"");
    }
}
