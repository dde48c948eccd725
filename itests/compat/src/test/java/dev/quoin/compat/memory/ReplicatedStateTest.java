package dev.quoin.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The v2 tree and roles share the limit of the key index, and snapshots hold none of them on the heap. */
class ReplicatedStateTest {
    private static final Map<String, String> SMALL = Map.of("QUOIN_HEAP", "96m");
    private static final String NO_SPACE = "database space exceeded";
    private static final int VALUE_BYTES = 500_000;

    @TempDir
    Path directory;

    @Test
    void raisesNospaceForV2KeysAndRolesStartsAgainAndGetsOutOfIt() throws Exception {
        Path data = directory.resolve("data");
        String value = "x".repeat(VALUE_BYTES);
        try (Server server = Server.start(Kind.QUOIN, data, SMALL, "--enable-v2")) {
            for (int i = 0; i < 40; i++) {
                assertThat(put(server, "rewritten", value).statusCode()).isIn(200, 201);
            }
            for (int i = 0; i < 12; i++) {
                assertThat(put(server, "many/" + i, value).statusCode()).isEqualTo(201);
            }
            int roles = 0;
            HttpResponse<String> granted;
            do {
                granted = addRole(server, "r" + roles++);
            } while (granted.statusCode() == 200 && roles < 100);
            assertThat(granted.body()).contains(NO_SPACE);
            assertThat(roles).isBetween(8, 16);
            assertThat(server.etcdctl("alarm", "list").text()).contains("NOSPACE");
            server.kill();
        }
        try (Server server = Server.launch(Kind.QUOIN, data, SMALL, "--enable-v2")) {
            server.awaitAnswer("/v2/keys/many/11", "xxx");
            HttpResponse<String> refused = put(server, "more", "v");
            assertThat(refused.statusCode()).isEqualTo(413);
            assertThat(refused.body()).contains(NO_SPACE, "disarm");
            assertThat(server.etcdctl("put", "k", "v").text()).contains(NO_SPACE);
            assertThat(put(server, "rewritten", value).statusCode()).isEqualTo(200);

            assertThat(send(server, "DELETE", "/v2/keys/many?recursive=true", "")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(server.etcdctl("role", "delete", "r0").text()).contains("deleted");
            Await.until(
                    "the alarm to end by itself",
                    () -> !server.etcdctl("alarm", "list").text().contains("NOSPACE"));
            assertThat(put(server, "more", value).statusCode()).isEqualTo(201);
            assertThat(addRole(server, "after").statusCode()).isEqualTo(200);
            assertThat(server.etcdctl("put", "k", "v").text()).contains("OK");
        }
    }

    /** JSON has six bytes for each of these characters, so the snapshot takes half of the small heap. */
    @Test
    @Tag("long")
    void writesReadsSendsAndReceivesASnapshotThatTheHeapCannotCopy() throws Exception {
        String value = "<".repeat(VALUE_BYTES);
        String first = "http://127.0.0.1:" + Ports.free();
        String second = "http://127.0.0.1:" + Ports.free();
        try (Server server = member("a", first, "a=" + first, "new", Map.of())) {
            for (int i = 0; i < 16; i++) {
                assertThat(put(server, "k" + i, value).statusCode()).isEqualTo(201);
            }
            assertThat(server.log()).doesNotContain("saved snapshot");
            server.kill();
        }
        try (Server server = member("a", first, "a=" + first, "new", SMALL)) {
            // The log that a start has read counts towards the next snapshot.
            server.awaitLine("saved snapshot");
            assertThat(snapshotBytes("a"))
                    .as("the snapshot covers the log up to its stored commit index")
                    .isGreaterThan(15L * 6 * VALUE_BYTES);
            server.kill();
        }
        try (Server leader = member("a", first, "a=" + first, "new", SMALL)) {
            assertThat(leader.etcdctl("member", "add", "b", "--peer-urls", second)
                            .status())
                    .isZero();
            try (Server follower = member("b", second, "a=" + first + ",b=" + second, "existing", SMALL)) {
                assertThat(send(follower, "GET", "/v2/keys/k15?quorum=true", "").body())
                        .contains("\\u003c".repeat(VALUE_BYTES));
                assertThat(follower.log()).contains("applied snapshot");
                Await.that("no temporary files").until(() -> !hasTemporaryFiles("a") && !hasTemporaryFiles("b"));
            }
        }
    }

    private long snapshotBytes(String member) throws Exception {
        try (Stream<Path> files = Files.list(directory.resolve(member).resolve("member/snap"))) {
            return files.filter(file -> file.toString().endsWith(".snap"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private boolean hasTemporaryFiles(String member) throws Exception {
        try (Stream<Path> files = Files.list(directory.resolve(member).resolve("member/snap"))) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("tmp"));
        }
    }

    private Server member(String name, String url, String cluster, String state, Map<String, String> heap)
            throws Exception {
        return Server.start(
                Kind.QUOIN,
                directory.resolve(name),
                heap,
                "--enable-v2",
                "--name=" + name,
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=" + state);
    }

    private HttpResponse<String> addRole(Server server, String name) throws Exception {
        HttpResponse<String> added = send(server, "POST", "/v3/auth/role/add", "{\"name\":\"" + name + "\"}");
        String grant = "{\"name\":\"" + name + "\",\"perm\":{\"key\":\"" + "a2tr".repeat(VALUE_BYTES / 3) + "\"}}";
        return added.statusCode() == 200 ? send(server, "POST", "/v3/auth/role/grant", grant) : added;
    }

    private HttpResponse<String> put(Server server, String key, String value) throws Exception {
        return send(server, "PUT", "/v2/keys/" + key + "?noValueOnSuccess=true", "value=" + value);
    }

    private HttpResponse<String> send(Server server, String method, String target, String body) throws Exception {
        return Http.send(method, server.endpoint() + target, body);
    }
}
