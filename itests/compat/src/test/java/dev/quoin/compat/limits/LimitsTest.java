package dev.quoin.compat.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One member with authentication. Every user may read and write all keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LimitsTest {
    private static final String ROOT = "--user=root:secret";
    private static final String SETTINGS = "_quoin/filters/limits/";
    private static final String ROLE = "quoin-filters";

    private final Map<String, String> tokens = new HashMap<>();
    private Server server;
    private Client client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        server = Server.startEmbedded(Kind.QUOIN, directory.resolve("data"), "--bcrypt-cost=4");
        client = new Client(server);
        server.print("role", "add", ROLE);
        server.print("role", "add", "all");
        server.print("role", "grant-permission", "all", "readwrite", "", "--prefix");
        List<String> users = List.of("root", "alice", "flooder", "watcher");
        for (String user : users) {
            server.print("user", "add", user + ":secret");
            server.print("user", "grant-role", user, user.equals("root") ? "root" : "all");
        }
        server.print("auth", "enable");
        for (String user : users) {
            String login = server.post("/v3/auth/authenticate", "{\"name\":\"" + user + "\",\"password\":\"secret\"}");
            tokens.put(
                    user,
                    JsonParser.parseString(login).getAsJsonObject().get("token").getAsString());
        }
    }

    @AfterAll
    void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void removeLimits() throws IOException {
        server.print(ROOT, "del", SETTINGS, "--prefix");
        awaitPage("{\"prefixes\":[],\"users\":[]}");
    }

    @Test
    void limitsAPrefixOnEveryRouteUntilTheLimitIsRemoved() throws IOException {
        put("alice", "/p/1", "before");
        limit("set", "--prefix", "/p/", "--keys", "2");
        limit("set", "--prefix", "/p/", "--bytes", "30");
        awaitPage("{\"prefix\":\"L3Av\",\"keys\":1,\"bytes\":10,\"maxKeys\":2,\"maxBytes\":30}");
        assertThat(limit("list")).containsPattern("/p/ +2 +30 +1 +10\n");
        put("alice", "/p/2", "v");

        assertThatThrownBy(() -> put("alice", "/p/3", "v"))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: limit exceeded: prefix \"/p/\" is limited to 2 keys");
        assertThatThrownBy(() -> put("alice", "/p/2", "v".repeat(17))).hasMessageEndingWith("30 bytes");
        assertThatThrownBy(() -> txn("alice", "success { request_txn { success { request_put { key: '/p/3' } } } }"))
                .hasMessageEndingWith("2 keys");
        assertThat(post("/v3/kv/put", "{\"key\":\"L3AvMw==\"}")).contains("2 keys");
        for (String service : List.of("/v3/lock/lock", "/v3/election/campaign")) {
            assertThat(post(service, "{\"name\":\"L3A=\"}")).contains("2 keys");
        }
        assertThat(server.etcdctl("--user=alice:secret", "lock", "/p", "true").text())
                .contains("2 keys");
        assertThat(server.page("/metrics"))
                .contains("quoin_limits_highest_usage_ratio{limit=\"keys\"} 1\n")
                .containsPattern("quoin_limits_refused_requests_total.limit=\"bytes\". 1\n");
        put("alice", "/p/2", "v".repeat(16));
        server.print("--user=alice:secret", "del", "/p/1");
        put("alice", "/p/3", "v");

        limit("remove", "--prefix", "/p/");
        awaitPage("\"prefixes\":[]");
        put("alice", "/p/4", "v");
        Await.until("no watcher is left", () -> server.page("/metrics").contains("mvcc_watcher_total 0\n"));
    }

    @Test
    void concurrentWritersOvershootByLessThanTheirNumber() throws Exception {
        int writers = 16;
        put("root", "/c/first", "");
        put("root", SETTINGS + "prefixes//c/", "{\"keys\":100}");
        awaitPage("\"keys\":1,\"bytes\":8,\"maxKeys\":100");
        Await.until("it is followed", () -> server.page("/metrics").contains("mvcc_watcher_total 1\n"));

        AtomicInteger keys = new AtomicInteger(1);
        List<CompletableFuture<Void>> writing = IntStream.range(0, writers)
                .mapToObj(writer -> CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 200; i++) {
                                put("alice", "/c/" + writer + "/" + i, "");
                                keys.incrementAndGet();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();

        writing.forEach(writer -> assertThatThrownBy(writer::join).hasMessageEndingWith("100 keys"));
        assertThat(keys.get()).isBetween(100, 100 + writers - 1);
    }

    @Test
    void aUserBeyondItsRateMayStillDeleteAndKeepAlive() throws IOException {
        long lease = client.leases()
                .withInterceptors(as("flooder"))
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        limit("set", "--for-user", "flooder", "--requests-per-second", "1");
        awaitPage("{\"user\":\"flooder\",\"requestsPerSecond\":1,\"watchers\":0}");

        assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> put("flooder", "k", "v")))
                .hasMessageEndingWith("user \"flooder\" is limited to 1 requests per second");
        for (int i = 0; i < 5; i++) {
            put("alice", "k", "v");
            txn("flooder", "success { request_delete_range { key: 'k' } }");
            server.print("--user=flooder:secret", "del", "k");
            server.print("--user=flooder:secret", "lease", "keep-alive", "--once", Long.toHexString(lease));
        }
    }

    @Test
    void theCommandTakesUnitsAndWarnsOfALimitWithoutEffect() throws IOException {
        assertThat(limit("set", "--prefix", "/u/", "--bytes", "100MiB")).isEqualTo("OK\n");
        assertThat(limit("set", "--for-user", "alice", "--watchers", "1")).isEqualTo("OK\n");
        assertThat(limit("set", "--for-user", "alcie", "--watchers", "1")).contains("there is no user alcie");
        assertThat(limit("list")).containsPattern("/u/ +none +104857600").contains("there is no user alcie");

        server.quoin("bundle", "stop", "limits");
        try {
            assertThat(limit("set", "--prefix", "/u/", "--keys", "1")).contains("its bundle limits is stopped");
        } finally {
            server.quoin("bundle", "start", "limits");
        }
    }

    @Test
    void theDefaultSparesRootAndOnlyDelaysWatchersAboveItsRate() throws Exception {
        limit("set", "--all-users", "--requests-per-second", "4");
        awaitPage("\"default\":{\"requestsPerSecond\":4,");

        Watchers burst = new Watchers();
        for (int i = 0; i < 8; i++) {
            assertThat(burst.create().getCancelReason()).isEmpty();
            put("root", "k", "v");
        }
        assertThat(limit("list"))
                .containsPattern("\\(default\\) +4 +none")
                .containsPattern("watcher +default +default +[0-9.]+ +8\n");
        assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> put("alice", "k", "v")))
                .hasMessageEndingWith("user \"alice\" is limited to 4 requests per second");

        burst.requests.onError(new IOException("gone"));
        Await.until("no watcher is left", () -> server.page("/metrics").contains("mvcc_watcher_total 0\n"));
        limit("remove", "--all-users");
    }

    @Test
    void onlyRootChangesOrSeesTheLimits() throws IOException {
        String key = SETTINGS + "users/alice";
        String deleteAround = "success { request_delete_range { key: '_' range_end: 'a' } }";
        assertThatThrownBy(() -> put("alice", key, "{}")).hasMessageContaining("permission denied");
        txn("alice", deleteAround);
        put("root", key, "{}");

        for (String write : List.of(
                deleteAround,
                "success { request_delete_range { key: '" + key + "' } }",
                "failure { request_txn { failure { request_put { key: '" + key + "' } } } }")) {
            assertThatThrownBy(() -> txn("alice", write)).hasMessageContaining("permission denied");
        }
        assertThat(server.etcdctl("--user=alice:secret", "del", "", "--from-key")
                        .text())
                .contains("permission denied");
        String page = server.endpoint() + "/quoin/limits";
        assertThat(Http.send("GET", page, "", "Authorization", token("alice")).statusCode())
                .isEqualTo(403);
        assertThat(Http.send("GET", page, "").statusCode()).isEqualTo(401);
    }

    @Test
    void untilRootSetsALimitItsKeysAreOrdinaryAndLimitNobody() throws IOException {
        String planted = SETTINGS + "users/root";
        server.print(ROOT, "role", "delete", ROLE);
        put("alice", planted, "{\"watchers\":1}");
        server.print("--user=alice:secret", "del", planted);
        txn("alice", "success { request_put { key: '_quoin/filters/other' } }");
        server.print("--user=alice:secret", "del", "", "--prefix");

        String ranges = ranges();
        put("alice", planted, "{\"watchers\":1}");
        // A new version of the bundle has looked for limits once it has let a request pass.
        server.quoin("bundle", "update", "limits");
        put("alice", "k", "v");
        awaitPage("\"users\":[]");
        assertThat(ranges()).isEqualTo(ranges);

        assertThatThrownBy(() -> limit("set", "--for-user", "alice", "--watchers", "5"))
                .hasMessageContaining("etcdctl role add " + ROLE);
        server.print("--user=alice:secret", "del", planted);
        put("alice", "_quoin/filters/other/exempt", "alice");
        assertThatThrownBy(() -> limit("set", "--for-user", "alice", "--watchers", "5"))
                .hasMessageContaining("etcdctl role add " + ROLE);
        server.print("--user=alice:secret", "del", "_quoin/filters/other/exempt");
        limit("set", "--for-user", "alice", "--watchers", "5");
        awaitPage("\"users\":[{\"user\":\"alice\",\"requestsPerSecond\":0,\"watchers\":5}]");

        server.quoin("bundle", "stop", "limits");
        assertThatThrownBy(() -> put("alice", planted, "{}")).hasMessageContaining("permission denied");
        server.quoin("bundle", "start", "limits");
        awaitPage("\"watchers\":5");

        server.print(ROOT, "role", "delete", ROLE);
        awaitPage("\"users\":[]");
        server.print(ROOT, "role", "add", ROLE);
        awaitPage("\"watchers\":5");
    }

    private String ranges() throws IOException {
        return server.page("/metrics")
                .lines()
                .filter(line -> line.startsWith("etcd_mvcc_range_total "))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aWatcherCountsUntilItEndsInAnyWay() throws Exception {
        Watchers first = new Watchers();
        assertThat(first.ask("create_request { key: 'w' watch_id: 1 }").getCanceled())
                .isFalse();
        put("root", SETTINGS + "users/watcher", "{\"watchers\":2}");
        awaitPage("\"watchers\":2");
        Watchers second = new Watchers();

        assertThat(first.ask("create_request { key: 'w' watch_id: 1 }").getCancelReason())
                .contains("duplicate");
        assertThat(first.ask("create_request { key: 'w' range_end: 'a' }").getCancelReason())
                .contains("empty");
        client.keyValues()
                .withInterceptors(as("root"))
                .compact(CompactionRequest.newBuilder()
                        .setRevision(put("root", "k", "v"))
                        .build());
        first.ask("create_request { key: 'w' start_revision: 1 }");
        assertThat(first.next().getCompactRevision()).isPositive();
        assertThat(second.ask("create_request { key: 'w' watch_id: 7 }").getCanceled())
                .isFalse();
        assertThat(second.create().getCancelReason()).contains("ResourceExhausted", "2 watchers");
        second.ask("cancel_request { watch_id: 7 }");
        assertThat(second.create().getCanceled()).isFalse();
        first.requests.onError(new IOException("gone"));
        Await.until(
                "the closed stream's watcher is released",
                () -> !second.create().getCanceled());
        assertThat(second.create().getCanceled()).isTrue();
        long next = put("root", "k", "v") + 1;
        assertThat(second.ask("create_request { key: 'w' start_revision: " + next + " }")
                        .getCanceled())
                .as("a resumed watcher")
                .isFalse();
        second.requests.onError(new IOException("gone"));
    }

    private String limit(String... arguments) throws IOException {
        return server.quoin(
                Stream.of(Stream.of("limit"), Stream.of(arguments), Stream.of("--endpoints", server.endpoint(), ROOT))
                        .flatMap(words -> words)
                        .toArray(String[]::new));
    }

    private String post(String path, String json) throws IOException {
        return Http.send("POST", server.endpoint() + path, json, "Authorization", token("alice"))
                .body();
    }

    private void awaitPage(String text) {
        Await.until(
                text,
                () -> Http.send("GET", server.endpoint() + "/quoin/limits", "", "Authorization", token("root"))
                        .body()
                        .contains(text));
    }

    private long put(String user, String key, String value) {
        return client.keyValues()
                .withInterceptors(as(user))
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build())
                .getHeader()
                .getRevision();
    }

    private void txn(String user, String text) throws IOException {
        client.keyValues().withInterceptors(as(user)).txn(TextFormat.parse(text, TxnRequest.class));
    }

    private String token(String user) {
        return Objects.requireNonNull(tokens.get(user));
    }

    private ClientInterceptor as(String user) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(user));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** A watch stream of the user {@code watcher}. */
    private final class Watchers implements StreamObserver<WatchResponse> {
        private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        final StreamObserver<WatchRequest> requests =
                client.watches().withInterceptors(as("watcher")).watch(this);

        WatchResponse create() throws Exception {
            return ask("create_request { key: 'w' }");
        }

        WatchResponse ask(String request) throws Exception {
            requests.onNext(TextFormat.parse(request, WatchRequest.class));
            return next();
        }

        WatchResponse next() throws InterruptedException {
            return Objects.requireNonNull(responses.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS), "no response");
        }

        @Override
        public void onNext(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            responses.add(WatchResponse.newBuilder()
                    .setCanceled(true)
                    .setCancelReason(failure.toString())
                    .build());
        }

        @Override
        public void onCompleted() {}
    }
}
