package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.tls.Authority;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only Quoin has, or does differently: limits, hot swap, and names that must not become users. */
@SuppressWarnings("NullAway.Init") // set before all tests
class V2OperationTest {

    private static final String TLS_URL = "https://127.0.0.1:" + Ports.free();
    private static final String LOOPBACK = "127.0.0.1";

    private static Path data;
    private static Authority authority;
    private static Server server;
    private static V2Client client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        data = directory.resolve("data");
        authority = Authority.create(directory.resolve("tls"), "authority");
        Authority.Issued own = authority.issue("server", LOOPBACK);
        int plain = Ports.free();
        String plainUrl = "http://127.0.0.1:" + plain;
        server = Server.launch(
                Kind.QUOIN,
                data,
                // The heap sets the limit on connections.
                Map.of("QUOIN_HEAP", "400m"),
                "--enable-v2",
                "--v2-quota-bytes=3000000",
                "--listen-client-urls=" + plainUrl + "," + TLS_URL,
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(),
                "--client-cert-auth");
        client = new V2Client(plain, "");
        client.await("/v2/keys", "\"action\"");
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @Test
    void refusesWritesPastTheQuotaUntilKeysAreDeleted() throws IOException {
        String value = "value=" + "x".repeat(1_100_000);
        client.ok("PUT", "/v2/keys/full/a", value);
        client.ok("PUT", "/v2/keys/full/b", value);
        V2Client.Response refused = client.send("PUT", "/v2/keys/full/c", value);
        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.body()).contains("quota of 3000000 bytes exceeded", "--v2-quota-bytes");
        client.ok("PUT", "/v2/keys/full/a", value);
        client.ok("DELETE", "/v2/keys/full/b", "");
        client.ok("PUT", "/v2/keys/full/c", value);
        client.ok("DELETE", "/v2/keys/full?recursive=true", "");
    }

    @Test
    void takesDeepKeysUpToALimit() throws IOException {
        client.ok("PUT", "/v2/keys" + "/d".repeat(500), "value=deep");
        assertThat(client.get("/v2/keys/d?recursive=true").body()).contains("\"value\":\"deep\"");
        client.ok("DELETE", "/v2/keys/d?recursive=true", "");
        V2Client.Response refused = client.send("PUT", "/v2/keys" + "/d".repeat(1001), "value=deep");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).contains("1001 levels, the limit is 1000");
    }

    @Test
    void waitingClientsHoldNoThreadAndAreForgottenWhenTheyLeave() throws IOException {
        int count = 600;
        long before = threads();
        List<Call> waiting = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                waiting.add(client.open("/v2/keys/awaited?wait=true"));
            }
            client.await("/v2/stats/store", "\"watchers\":" + count + "}");
            assertThat(threads()).isLessThan(before + 50);
            for (Call leaving : waiting.subList(0, 100)) {
                leaving.close();
            }
            client.await("/v2/stats/store", "\"watchers\":" + (count - 100) + "}");
            String event = client.ok("PUT", "/v2/keys/awaited", "value=now").body();
            for (Call call : waiting.subList(100, count)) {
                assertThat(call.body()).isEqualTo(event);
            }
        } finally {
            for (Call call : waiting) {
                call.close();
            }
        }
    }

    @Test
    void disconnectsAStreamThatDoesNotRead() throws IOException {
        String value = "value=" + "x".repeat(500_000);
        try (Call stalled = client.open("/v2/keys/flood?wait=true&stream=true")) {
            for (int i = 0; i < 40; i++) {
                client.ok("PUT", "/v2/keys/flood?noValueOnSuccess=true", value);
            }
            client.await("/v2/stats/store", "\"watchers\":0}");
            assertThatThrownBy(stalled::body).isInstanceOf(IOException.class);
        }
        client.ok("DELETE", "/v2/keys/flood", "");
    }

    @Test
    void isStoppedAndStartedOnTheOpenPort() throws Exception {
        client.ok("PUT", "/v2/keys/swap", "value=kept");
        try (Call waiting = client.open("/v2/keys/swap?wait=true")) {
            server.quoin("bundle", "stop", "v2");
            assertThat(waiting.body()).isEmpty();
        }
        assertThat(client.send("GET", "/v2/keys/swap", "").status()).isEqualTo(503);
        assertThat(client.get("/health").body()).contains("true");
        server.quoin("bundle", "start", "v2");
        client.await("/v2/keys/swap", "kept");
    }

    @Test
    void changesTheLogLevelWhileRunning() throws IOException {
        client.ok("PUT", "/config/local/log", "{\"Level\":\"ERROR\"}");
        AtomicInteger attempt = new AtomicInteger();
        awaitLog(attempt, false);
        client.ok("PUT", "/config/local/log", "{\"Level\":\"INFO\"}");
        awaitLog(attempt, true);
    }

    /** Creating a role is logged at level info. */
    private static void awaitLog(AtomicInteger attempt, boolean logged) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
            String role = "logged-" + attempt.incrementAndGet() + "-";
            client.ok("PUT", "/v2/auth/roles/" + role, "{\"role\":\"" + role + "\"}");
            return server.log().contains(role) == logged;
        });
    }

    @Test
    void knowsUsersByCertificateAndNeverByAKey() throws Exception {
        V2Client root = client.as("root:pw");
        client.ok("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
        client.ok("PUT", "/v2/auth/roles/own", "{\"role\":\"own\",\"permissions\":{\"kv\":{\"write\":[\"/own\"]}}}");
        client.ok("PUT", "/v2/auth/users/ann", "{\"user\":\"ann\",\"password\":\"unused\",\"roles\":[\"own\"]}");
        client.ok("PUT", "/v2/auth/roles/guest", "{\"role\":\"guest\",\"permissions\":{\"kv\":{\"write\":[\"/*\"]}}}");
        client.ok("PUT", "/v2/auth/enable", "");
        try {
            assertThat(withCertificate("ann", "set /own x")).isEqualTo("0 x\n");
            assertThat(withCertificate("ann", "set /other x")).contains("Insufficient credentials");
            assertThat(withCertificate("ann", "user list")).contains("Insufficient credentials");
            assertThat(withCertificate("root", "user list")).isEqualTo("0 ann\nroot\n");
            assertThat(withCertificate("stranger", "set /other as-guest")).isEqualTo("0 as-guest\n");

            // The hash is bcrypt's test vector for the password U*U.
            String user =
                    "{\"user\":\"root\",\"password\":\"$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW\"}";
            client.ok("PUT", "/v2/keys/forged", "value=" + URLEncoder.encode(user, StandardCharsets.UTF_8));
            assertThat(client.as("../../1/forged:U*U")
                            .send("GET", "/v2/auth/users", "")
                            .status())
                    .isEqualTo(401);
        } finally {
            root.ok("DELETE", "/v2/auth/enable", "");
        }
    }

    private static String withCertificate(String name, String command) throws Exception {
        Authority.Issued issued = authority.issue(name, LOOPBACK);
        return new V2Etcdctl(TLS_URL)
                .run("--no-sync --ca-file=" + authority.certificate() + " --cert-file=" + issued.certificate()
                        + " --key-file=" + issued.key() + " " + command);
    }

    private static long threads() throws IOException {
        try (Stream<Path> tasks =
                Files.list(Path.of("/proc", Long.toString(server.process().pid()), "task"))) {
            return tasks.count();
        }
    }
}
