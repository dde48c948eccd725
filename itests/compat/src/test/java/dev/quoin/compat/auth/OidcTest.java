package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.MockIssuer;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The bundle {@code oidc} in a member, with each kind of client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OidcTest {
    private static final String INVALID = "invalid auth token";
    private static final String FAILED = "authentication failed";
    private static final String READ = "key: '/alice/k'";

    private MockIssuer issuer;
    private Server member;
    private Rpcs rpcs;
    private Path audit;
    private String alice;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        issuer = new MockIssuer();
        audit = directory.resolve("audit");
        member = issuer.trustedBy(Server.of(Server.Kind.QUOIN, directory.resolve("data")))
                .embedded()
                .flags("--bcrypt-cost=4", "--enable-console", "--auth-audit-log=" + audit)
                .startReady();
        rpcs = new Rpcs(member);
        rpcs.addUserWithoutPassword("", "alice");
        rpcs.addUser("", "carol", "own");
        rpcs.call("", "Auth/UserGrantRole", "user: 'carol' role: 'alice'");
        rpcs.enable("r");
        alice = issuer.token("alice");
        awaitKeys();
    }

    @AfterAll
    void stop() {
        rpcs.close();
        member.close();
        issuer.close();
    }

    @Test
    void etcdctlLogsInWithTheTokenAsItsPassword() throws Exception {
        assertThat(member.print("--user=alice:" + alice, "put", "/alice/k", "v"))
                .isEqualTo("OK\n");
        assertThat(member.tryPrint("--user=root:" + alice, "get", "/other")).contains("permission denied");
        assertThat(member.print("--user=carol:own", "get", "/alice/k")).isEqualTo("/alice/k\nv\n");
    }

    @Test
    @Tag("smoke")
    void theGatewayAndTheConsoleTakeTheToken() throws Exception {
        String login = "{\"name\": \"any\", \"password\": \"" + alice + "\"}";
        assertThat(post("/v3/auth/authenticate", login, "")).contains("\"token\":\"" + alice + "\"");
        assertThat(post("/v3/lease/grant", "{\"TTL\": 600}", "Bearer " + alice)).contains("\"TTL\":\"600\"");
        assertThat(post("/v3/lease/grant", "{\"TTL\": 600}", issuer.forged("alice")))
                .contains(INVALID);
        assertThat(Http.send("GET", member.endpoint() + "/console/api/session", "", "Authorization", alice)
                        .body())
                .contains("\"user\":\"alice\"", "\"root\":false");
    }

    @Test
    void badTokensAndThoseOfRootOrAnUnknownUserLetNoCallerIn() throws Exception {
        try (MockIssuer foreign = new MockIssuer()) {
            for (String token : List.of(
                    issuer.forged("alice"),
                    issuer.unsigned("alice"),
                    issuer.token("alice", Instant.now().minusSeconds(1)),
                    foreign.token("alice"),
                    issuer.token("root"),
                    issuer.token("carol"),
                    issuer.token("bob"))) {
                assertThat(rpcs.outcome(token, "KV/Range", READ)).contains(INVALID);
                assertThat(rpcs.outcome(token, "Watch/Watch", "create_request {" + READ + "}"))
                        .contains(INVALID);
                assertThat(login("alice", token)).contains(FAILED);
                assertThat(member.wholeLog()).doesNotContain(token.split("\\.", -1)[1]);
            }
        }
        member.awaitLine("declined an OIDC token");
        member.awaitLine("--authenticator-allow-root is not set");
    }

    @Test
    void theAuditLogNamesTheUserAndNoToken() throws Exception {
        rpcs.call(rpcs.login("typed", alice), "KV/Put", "key: '/alice/audited'");
        Await.until("the record", () -> Files.readString(audit).contains("/alice/audited"));
        assertThat(Files.readString(audit))
                .contains("\"user\":\"alice\",\"action\":\"Authenticate\",\"target\":\"authenticator:dev.quoin.oidc.")
                .contains("\"user\":\"alice\",\"action\":\"Put\",\"target\":\"key:\\\"/alice/audited")
                .doesNotContain("typed", MockIssuer.signatureOf(alice));
        assertThat(member.wholeLog()).doesNotContain(MockIssuer.signatureOf(alice));
    }

    @Test
    void aTokenTypedAsTheUserNameIsInNeitherLog() throws Exception {
        assertThat(login(alice, "x")).contains(FAILED);
        Await.until("the record", () -> Files.readString(audit).contains("\"user\":\"(a token)\""));
        assertThat(Files.readString(audit) + member.wholeLog()).doesNotContain(MockIssuer.signatureOf(alice));
    }

    @Test
    void theWatchOfADeletedUserEnds() throws Exception {
        String root = rpcs.login("root", "r");
        rpcs.call(root, "Auth/UserAdd", "name: 'web' options { no_password: true }");
        rpcs.call(root, "Auth/UserGrantRole", "user: 'web' role: 'alice'");
        assertThat(login("web", issuer.token("web", Instant.EPOCH)))
                .contains(FAILED)
                .doesNotContain("no password");

        // The key is /alice/k.
        String create = "{\"create_request\": {\"key\": \"L2FsaWNlL2s=\"}}";
        HttpRequest watch = Http.request(
                "POST", member.endpoint() + "/v3/watch", create, "Authorization", "bearer " + issuer.token("web"));
        try (Stream<String> body =
                Http.CLIENT.send(watch, BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = body.iterator();
            assertThat(lines.next()).contains("created").doesNotContain("canceled");
            rpcs.call(root, "Auth/UserDelete", "name: 'web'");
            assertThat(CompletableFuture.supplyAsync(lines::next))
                    .succeedsWithin(Await.LIMIT)
                    .asString()
                    .contains(INVALID);
        }
    }

    @Test
    void whileTheBundleIsStoppedOnlyEtcdsOwnCredentialsWork() throws Exception {
        String own = rpcs.login("carol", "own");
        member.quoin("bundle", "stop", "oidc");
        try {
            assertThat(rpcs.outcome(alice, "KV/Range", READ)).contains(INVALID);
            assertThat(login("alice", alice)).contains(FAILED);
            assertThat(rpcs.outcome(own, "KV/Range", READ)).startsWith("OK");
        } finally {
            member.quoin("bundle", "start", "oidc");
            awaitKeys();
        }
    }

    private void awaitKeys() {
        Await.answer("the issuer's keys", () -> rpcs.call(alice, "KV/Range", READ));
    }

    private String login(String name, String password) {
        return rpcs.outcome("", "Auth/Authenticate", "name: '%s' password: '%s'".formatted(name, password));
    }

    private String post(String path, String body, String token) throws IOException {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
        return Http.send("POST", member.endpoint() + path, body, headers).body();
    }
}
