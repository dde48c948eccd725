package dev.quoin.compat.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.AuthStatusResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every RPC, called by every kind of caller, over gRPC and over the JSON gateway. Lock and Election call in process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthorizationTableTest {
    private static final String SECRET = "a secret that signs the tokens";
    private static final String ROOT_PASSWORD = "password-of-root";
    private static final String PASSES = "passes";
    private static final String EMPTY = "user name is empty";
    private static final String INVALID = "invalid auth token";
    private static final String DENIED = "permission denied";
    private static final String OLD = "revision of auth store is old";

    /** Method, what it needs, its gateway path, and a request that changes nothing that later rows rely on. */
    private static final String TABLE = """
            KV/Range                  | KEYS | kv/range                | key: '/alice/k'
            KV/RangeStream            | KEYS |                         | key: '/alice/k'
            KV/Put                    | KEYS | kv/put                  | key: '/alice/k' value: 'a private value'
            KV/DeleteRange            | KEYS | kv/deleterange          | key: '/alice/gone'
            KV/Txn                    | KEYS | kv/txn                  | success { request_put { key: '/alice/t' } }
            KV/Compact                | ROOT | kv/compaction           | revision: 99999
            Watch/Watch               | KEYS | watch                   | create_request { key: '/alice/k' }
            Lease/LeaseGrant          | USER | lease/grant             | TTL: 600 ID: 7
            Lease/LeaseRevoke         | KEYS | lease/revoke            | ID: 8
            Lease/LeaseKeepAlive      | KEYS | lease/keepalive         | ID: 7
            Lease/LeaseTimeToLive     | KEYS | lease/timetolive        | ID: 7 keys: true
            Lease/LeaseLeases         | KEYS | lease/leases            |
            Cluster/MemberList        | USER | cluster/member/list     |
            Cluster/MemberAdd         | ROOT | cluster/member/add      | peerURLs: 'no URL'
            Cluster/MemberRemove      | ROOT | cluster/member/remove   | ID: 5
            Cluster/MemberUpdate      | ROOT | cluster/member/update   | ID: 5
            Cluster/MemberPromote     | ROOT | cluster/member/promote  | ID: 5
            Maintenance/Alarm         | ROOT | maintenance/alarm       | action: DEACTIVATE alarm: NOSPACE
            Maintenance/Status        | USER | maintenance/status      |
            Maintenance/Defragment    | ROOT | maintenance/defragment  |
            Maintenance/Hash          | ROOT | maintenance/hash        |
            Maintenance/HashKV        | ROOT | maintenance/hashkv      |
            Maintenance/Snapshot      | ROOT | maintenance/snapshot    |
            Maintenance/MoveLeader    | ROOT | maintenance/transfer-leadership | targetID: 5
            Maintenance/Downgrade     | ROOT | maintenance/downgrade   | action: VALIDATE version: '3.6'
            Auth/Authenticate         | OPEN | auth/authenticate       | name: 'alice' password: 'password-of-alice'
            Auth/AuthStatus           | NONE | auth/status             |
            Auth/AuthEnable           | ROOT | auth/enable             |
            Auth/AuthDisable          | ROOT | auth/disable            |
            Auth/UserAdd              | ROOT | auth/user/add           | name: 'alice' password: 'password-of-nobody'
            Auth/UserGet              | ROOT | auth/user/get           | name: 'root'
            Auth/UserList             | ROOT | auth/user/list          |
            Auth/UserDelete           | ROOT | auth/user/delete        | name: 'missing'
            Auth/UserChangePassword   | ROOT | auth/user/changepw      | name: 'missing' password: 'password-of-nobody'
            Auth/UserGrantRole        | ROOT | auth/user/grant         | user: 'alice' role: 'missing'
            Auth/UserRevokeRole       | ROOT | auth/user/revoke        | name: 'alice' role: 'missing'
            Auth/RoleAdd              | ROOT | auth/role/add           | name: 'alice'
            Auth/RoleGet              | ROOT | auth/role/get           | role: 'root'
            Auth/RoleList             | ROOT | auth/role/list          |
            Auth/RoleDelete           | ROOT | auth/role/delete        | role: 'missing'
            Auth/RoleGrantPermission  | ROOT | auth/role/grant         | name: 'missing' perm { key: 'k' }
            Auth/RoleRevokePermission | ROOT | auth/role/revoke        | role: 'missing' key: 'k'
            Lock/Lock                 | KEYS | lock/lock               | name: '/alice/lock' lease: 7
            Lock/Unlock               | KEYS | lock/unlock             | key: '/alice/lock/7'
            Election/Campaign         | KEYS | election/campaign       | name: '/alice/e' lease: 7
            Election/Proclaim         | KEYS | election/proclaim       | leader { name: '/alice/e' key: '/alice/e/7' rev: 1 lease: 7 }
            Election/Leader           | KEYS | election/leader         | name: '/alice/e'
            Election/Observe          | KEYS | election/observe        | name: '/alice/e'
            Election/Resign           | KEYS | election/resign         | leader { name: '/alice/e' key: '/alice/e/7' rev: 1 lease: 7 }
            Health/Check              | OPEN |                         |
            Health/Watch              | OPEN |                         |
            """;

    /** The outcomes for: nobody, a wrong token, an expired one, a revoked user's old token and new token, the user, root. */
    private static final Map<String, List<String>> OUTCOMES = Map.of(
            "OPEN", List.of(PASSES, PASSES, PASSES, PASSES, PASSES, PASSES, PASSES),
            "NONE", List.of(PASSES, INVALID, INVALID, PASSES, PASSES, PASSES, PASSES),
            "USER", List.of(EMPTY, INVALID, INVALID, PASSES, PASSES, PASSES, PASSES),
            "KEYS", List.of(EMPTY, INVALID, INVALID, OLD, DENIED, PASSES, PASSES),
            "ROOT", List.of(EMPTY, INVALID, INVALID, DENIED, DENIED, DENIED, PASSES));

    record Row(String method, String needs, String path, String request) {}

    private Server server;
    private Rpcs rpcs;
    private Path audit;
    private String root;
    private String beforeRevocation;

    static List<Row> rows() {
        return TABLE.lines()
                .map(line -> line.split("\\|", -1))
                .map(cells -> new Row(cells[0].strip(), cells[1].strip(), cells[2].strip(), cells[3].strip()))
                .toList();
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(directory.resolve("secret"), SECRET);
        audit = directory.resolve("audit.log");
        server = Server.start(
                Server.Kind.QUOIN,
                Release.named("3.7"),
                directory.resolve("data"),
                "--bcrypt-cost=4",
                "--log-level=debug",
                "--auth-audit-log=" + audit,
                "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        rpcs = new Rpcs(server);
        rpcs.addUser("", "alice", "password-of-alice");
        rpcs.addUser("", "bob", "password-of-bob");
        rpcs.call("", "Auth/UserGrantRole", "user: 'bob' role: 'alice'");
        rpcs.call("", "Lease/LeaseGrant", "ID: 7 TTL: 3600");
        rpcs.call("", "Election/Campaign", "name: '/alice/e' lease: 7");
        root = rpcs.enable(ROOT_PASSWORD);
        beforeRevocation = rpcs.login("bob", "password-of-bob");
        rpcs.call(beforeRevocation, "KV/Range", "key: '/alice/k'");
        rpcs.call(root, "Auth/UserRevokeRole", "name: 'bob' role: 'alice'");
    }

    @AfterAll
    void nothingSecretWasLogged() throws IOException {
        try (Server stopped = server) {
            rpcs.close();
            stopped.stop();
            String records = Files.readString(audit);
            assertThat((stopped.log() + records).lines())
                    .filteredOn(line -> Stream.of("password-of", "eyJ", SECRET, "a private value")
                            .anyMatch(line::contains))
                    .isEmpty();
            assertThat(records)
                    .contains("\"user\":\"root\",\"action\":\"UserRevokeRole\",\"target\":\"name:\\\"bob\\\" "
                            + "role:\\\"alice\\\"\",\"result\":\"ok\"");
        }
    }

    @Test
    void everyMethodHasARow() {
        assertThat(rows()).extracting(Row::method).containsExactlyInAnyOrderElementsOf(Rpcs.ALL.keySet());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void eachCallerGetsWhatItMay(Row row) throws Exception {
        List<String> overGrpc = new ArrayList<>();
        for (String token : callers()) {
            overGrpc.add(classify(rpcs.outcome(token, row.method(), row.request())));
            restoreLease(row);
        }
        assertThat(overGrpc).isEqualTo(OUTCOMES.get(row.needs()));
        if (!row.path().isEmpty()) {
            List<String> overGateway = new ArrayList<>();
            for (String token : callers()) {
                overGateway.add(classify(post(token, row)));
                restoreLease(row);
            }
            assertThat(overGateway).as("over the gateway").isEqualTo(OUTCOMES.get(row.needs()));
        }
    }

    @AfterEach
    void enableAgain() {
        rpcs.call(root, "Auth/AuthEnable", "");
    }

    @Test
    void aRefusalIsAudited() throws IOException {
        assertThat(rpcs.outcome(rpcs.login("bob", "password-of-bob"), "KV/Range", "key: 'audited'"))
                .contains(DENIED);
        String record =
                "\"user\":\"bob\",\"action\":\"Range\",\"target\":\"key:\\\"audited\\\"\",\"result\":\"etcdserver: "
                        + DENIED;
        Await.until("the record", () -> Files.readString(audit).contains(record));
    }

    /** Fresh tokens, since a row may have raised the auth revision. */
    private List<String> callers() throws GeneralSecurityException {
        enableAgain();
        String now = rpcs.login("root", ROOT_PASSWORD);
        rpcs.outcome(now, "Lease/LeaseGrant", "ID: 8 TTL: 3600");
        rpcs.call(now, "KV/Put", "key: '/alice/leased' lease: 8");
        long revision = ((AuthStatusResponse) rpcs.call("", "Auth/AuthStatus", "")).getAuthRevision();
        return List.of(
                "",
                signed("another secret", revision, Instant.now().plusSeconds(3600)),
                signed(SECRET, revision, Instant.now().minusSeconds(1)),
                beforeRevocation,
                rpcs.login("bob", "password-of-bob"),
                rpcs.login("alice", "password-of-alice"),
                now);
    }

    private void restoreLease(Row row) {
        if (row.method().equals("Lease/LeaseRevoke")) {
            rpcs.outcome(root, "Lease/LeaseGrant", "ID: 8 TTL: 3600");
        }
    }

    private static String signed(String secret, long revision, Instant expires) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims =
                "{\"username\":\"root\",\"revision\":" + revision + ",\"exp\":" + expires.getEpochSecond() + "}";
        String content = base64.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "."
                + base64.encodeToString(claims.getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
        return content + "." + base64.encodeToString(mac.doFinal(content.getBytes(UTF_8)));
    }

    private String post(String token, Row row) throws IOException, InterruptedException {
        String json = JsonFormat.printer().print(Rpcs.request(row.method(), row.request()));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.endpoint() + "/v3/" + row.path()))
                .timeout(Duration.ofSeconds(60))
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        try (Stream<String> lines = Http.CLIENT
                .send(request.build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            return lines.findFirst().orElse("UNAVAILABLE: no answer");
        }
    }

    /** The refusal, or that the call got past authorization, whatever its request then came to. */
    private static String classify(String outcome) {
        for (String refusal : List.of(EMPTY, INVALID, DENIED, OLD)) {
            if (outcome.contains(refusal)) {
                return refusal;
            }
        }
        boolean served = !Pattern.compile("UNIMPLEMENTED|UNAVAILABLE|DEADLINE|INTERNAL|Not Found|\"code\":1[234]")
                .matcher(outcome)
                .find();
        return served ? PASSES : outcome;
    }
}
