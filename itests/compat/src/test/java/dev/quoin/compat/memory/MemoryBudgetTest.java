package dev.quoin.compat.memory;

import static dev.quoin.compat.memory.Connection.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The doors of a member and of each proxy under each {@link Load}: one sample of the rows in CI, and another as a long test.
 * {@code -Ddoors=REGEX} chooses any rows by name instead.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MemoryBudgetTest {
    /** A load must exceed the heap, so a small heap makes it cheap. */
    private static final Map<String, String> SIZES = Map.of("QUOIN_HEAP", "96m", "QUOIN_DIRECT", "48m");

    private static final Duration PATIENCE = Await.LIMIT;
    private static final String DOORS = System.getProperty("doors", "");
    private static final int BIG_KEYS = 8;
    private static final Set<String> SAMPLE = Set.of(
            "KV/Txn LARGEST",
            "KV/Txn EXPANDING",
            "KV/Put UNFINISHED",
            "KV/Range UNREAD",
            "Watch/Watch UNREAD",
            "Auth/RoleGet UNREAD",
            "client /v3/ (POST /v3/kv/txn) EXPANDING",
            "client /v3/ (POST /v3/kv/txn) UNFINISHED",
            "client /v2/ (PUT /v2/keys/k?noValueOnSuccess=true) LARGEST",
            "gRPC proxy KV/Range UNREAD");

    /** One row for each kind of call, listener and proxy that {@link #SAMPLE} lacks. */
    private static final Set<String> LONG_SAMPLE = Set.of(
            "KV/RangeStream UNREAD",
            "Watch/Watch LARGEST",
            "Lease/LeaseKeepAlive LARGEST",
            "Maintenance/Snapshot UNREAD",
            "Lock/Lock LARGEST",
            "Election/Observe UNREAD",
            "Archive/ReadLog UNREAD",
            "client /v3/ (POST /v3/kv/range) UNREAD",
            "client /v3/ (POST /v3/watch) UNREAD",
            "client /v2/ (PUT /v2/keys/k?noValueOnSuccess=true) UNREAD",
            "client /v2/ (PUT /v2/auth/roles/r) EXPANDING",
            "client /console/ (POST /console/api/kubernetes) EXPANDING",
            "client /version (POST /version) EXPANDING",
            "metrics /metrics (POST /metrics) UNREAD",
            "peer /raft (POST /raft) UNFINISHED",
            "gRPC proxy KV/Put LARGEST",
            "gRPC proxy Watch/Watch UNREAD",
            "v2 proxy client /v2/ (PUT /v2/keys/k?noValueOnSuccess=true) UNFINISHED",
            "gateway client /v2/ (PUT /v2/keys/k?noValueOnSuccess=true) UNREAD");

    private static final Pattern METHOD =
            Pattern.compile("grpc_server_started_total\\{grpc_method=\"(\\w+)\",grpc_service=\"[\\w.]*\\.(\\w+)\"");
    private static final Pattern ROUTE =
            Pattern.compile("quoin_http_route_served\\{listener=\"(\\w+)\",path=\"(.*)\"} 1");
    private static final Pattern USED = Pattern.compile("\nquoin_memory_budget_used_bytes (\\S+)");

    private static final List<Server> proxies = new ArrayList<>();
    private static final Map<String, Integer> ports = new HashMap<>();
    private static Path directory;
    private static Server member;
    private static Supplier<Target> grpcProxy;

    /** A process under load; {@code metrics} is the URL of its own metrics, or empty. */
    private record Target(String name, int port, String metrics, BooleanSupplier alive, Callable<String> log) {}

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        ports.putAll(Map.of("metrics", Ports.free(), "peer", Ports.free()));
        String peer = "http://127.0.0.1:" + ports.get("peer");
        member = Server.start(
                Kind.QUOIN,
                directory.resolve("data"),
                SIZES,
                "--compatibility-level=3.5",
                "--enable-v2",
                "--enable-console",
                "--enable-pprof",
                "--bcrypt-cost=4",
                "--listen-metrics-urls=http://127.0.0.1:" + ports.get("metrics"),
                "--name=m",
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m=" + peer);
        ports.put("client", member.clientPort());
        grpcProxy = proxy(
                "gRPC proxy",
                "/proxy/metrics",
                "grpc-proxy",
                "start",
                "--listen-addr=127.0.0.1:PORT",
                "--advertise-client-url=",
                "--endpoints=" + member.endpoint());
        try (Client client = new Client(member)) {
            for (int i = 0; i < BIG_KEYS; i++) {
                client.keyValues()
                        .put(PutRequest.newBuilder()
                                .setKey(bytes("/big/" + i))
                                .setValue(ByteString.copyFrom(new byte[1_000_000]))
                                .build());
            }
        }
        assertThat(Http.send("PUT", member.endpoint() + "/v2/keys/big", "value=" + "x".repeat(1_000_000))
                        .statusCode())
                .isEqualTo(201);
        assertThat(Http.send("POST", member.endpoint() + "/v3/auth/role/add", "{\"name\":\"big\"}")
                        .statusCode())
                .isEqualTo(200);
        String grant = "{\"name\":\"big\",\"perm\":{\"key\":\"" + "a2tr".repeat(350_000) + "\"}}";
        assertThat(Http.send("POST", member.endpoint() + "/v3/auth/role/grant", grant)
                        .statusCode())
                .isEqualTo(200);
    }

    @AfterAll
    static void stop() throws IOException {
        proxies.forEach(Server::close);
        member.close();
    }

    @Test
    @Order(1)
    void theTableHasARowForEveryDoor() throws Exception {
        String metrics = Http.send("GET", member.endpoint() + "/metrics", "").body();
        assertThat(METHOD.matcher(metrics).results().map(found -> found.group(2) + "/" + found.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        Doors.GRPC.stream().map(Door::name).toList());
        assertThat(ROUTE.matcher(metrics).results().map(found -> found.group(1) + " " + found.group(2)))
                .contains("client /v3/", "peer /raft")
                .isSubsetOf(Doors.HTTP.stream().map(Door::name).toList());
        assertThat(proxyComponents()).containsExactlyInAnyOrder("grpc", "gateway", "v2");
    }

    /** First, while the store is small. */
    @TestFactory
    @Order(1)
    Stream<DynamicTest> memberReadsItsWholeStore() {
        return chosen(memberRows(MemoryBudgetTest::readsWholeStore));
    }

    @TestFactory
    @Order(2)
    Stream<DynamicTest> member() {
        return chosen(memberRows(door -> !readsWholeStore(door)));
    }

    private static boolean readsWholeStore(Door door) {
        return door.name().startsWith("Maintenance/") || door.toString().contains("/maintenance/");
    }

    private static Stream<DynamicTest> memberRows(Predicate<Door> included) {
        return Stream.<Door>concat(Doors.GRPC.stream(), Doors.HTTP.stream())
                .filter(included)
                .flatMap(door -> {
                    int port = ports.getOrDefault(door.name().split(" ", -1)[0], member.clientPort());
                    Target target = new Target(
                            "", port, member.endpoint() + "/metrics", member.process()::isAlive, member::log);
                    return rows("", door, () -> target);
                });
    }

    @TestFactory
    @Order(3)
    Stream<DynamicTest> grpcProxy() {
        return chosen(grpcProxyRows());
    }

    private static Stream<DynamicTest> grpcProxyRows() {
        // The methods with a handler of their own, and one forwarded method of each type.
        Predicate<Door> distinct = door -> door.name()
                .matches(
                        "KV/.*|Watch/.*|Lease/Lease(KeepAlive|Revoke)|Lock/Lock|Election/(Leader|Observe)|Auth/Authenticate");
        Stream<Door> pages = Stream.of("/health", "/metrics", "/proxy/health", "/proxy/metrics")
                .map(path -> Door.Http.page("client", path));
        return Stream.concat(Doors.GRPC.stream().filter(distinct), pages)
                .flatMap(door -> rows("gRPC proxy ", door, grpcProxy));
    }

    @Test
    @Order(4)
    void theProxyAnswersManyGetsOfALargeCachedValue() throws Exception {
        RangeRequest get = RangeRequest.newBuilder()
                .setKey(bytes("cached"))
                .setSerializable(true)
                .build();
        try (Client client = new Client(grpcProxy.get().port())) {
            // The cache takes no response above a 32nd of the budget.
            client.put("cached", "x".repeat(500_000));
            RangeResponse cached = client.keyValues().range(get);
            KVGrpc.KVFutureStub proxy = KVGrpc.newFutureStub(client.keyValues().getChannel());
            List<Future<Boolean>> gets = Stream.<Future<Boolean>>generate(
                            () -> Futures.transform(proxy.range(get), cached::equals, Runnable::run))
                    .limit(200)
                    .toList();
            assertThat(gets)
                    .allSatisfy(
                            same -> assertThat(same).succeedsWithin(PATIENCE).isEqualTo(true));
        }
        assertThat(Http.get(grpcProxy.get().metrics())).containsPattern("\netcd_grpc_proxy_cache_hits_total [1-9]");
    }

    @TestFactory
    @Order(4)
    Stream<DynamicTest> otherProxies() {
        return chosen(otherProxyRows());
    }

    @TestFactory
    @Order(4)
    @Tag("long")
    List<DynamicTest> longSample() {
        List<DynamicTest> rows = Stream.of(memberRows(door -> true), grpcProxyRows(), otherProxyRows())
                .flatMap(some -> some)
                .filter(row -> LONG_SAMPLE.contains(row.getDisplayName()))
                .toList();
        assertThat(rows).hasSameSizeAs(LONG_SAMPLE);
        return DOORS.isEmpty() ? rows : List.of();
    }

    private static Stream<DynamicTest> otherProxyRows() {
        Supplier<Target> v2 = proxy(
                "v2 proxy",
                "",
                "--proxy=on",
                "--listen-client-urls=http://127.0.0.1:PORT",
                "--initial-cluster=m=http://127.0.0.1:" + ports.get("peer"));
        Supplier<Target> gateway = proxy(
                "gateway",
                "",
                "gateway",
                "start",
                "--listen-addr=127.0.0.1:PORT",
                "--endpoints=127.0.0.1:" + member.clientPort());
        return Stream.concat(rows("v2 proxy ", Doors.V2_KEYS, v2), rows("gateway ", Doors.V2_KEYS, gateway));
    }

    @Test
    @Order(5)
    @Tag("long")
    void manyGatewayWatchersGetOneLargeEvent() throws Exception {
        HttpRequest watch = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/watch"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"dw==\"}}"))
                .build();
        List<CompletableFuture<Integer>> lengths = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            Stream<String> lines =
                    Http.CLIENT.send(watch, HttpResponse.BodyHandlers.ofLines()).body();
            lengths.add(CompletableFuture.supplyAsync(
                    () -> {
                        try (lines) {
                            return lines.skip(1).findFirst().orElseThrow().length();
                        }
                    },
                    task -> new Thread(task).start()));
        }
        try (Client client = new Client(member)) {
            client.keyValues()
                    .put(PutRequest.newBuilder()
                            .setKey(bytes("w"))
                            .setValue(ByteString.copyFrom(new byte[Door.BIG_BYTES]))
                            .build());
        }
        assertThat(lengths)
                .allSatisfy(length -> assertThat(length)
                        .succeedsWithin(PATIENCE, InstanceOfAssertFactories.INTEGER)
                        .isGreaterThan(Door.BIG_BYTES));
    }

    @Test
    @Order(5)
    void oneGatewayWatcherOfALargeRevisionLeavesRoomForOthers() throws Exception {
        ByteString value = ByteString.copyFrom(new byte[Door.BIG_BYTES]);
        String create = "{\"create_request\":{\"key\":\"ZC8=\",\"range_end\":\"ZDA=\",\"prev_kv\":true}}";
        HttpRequest watch = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/watch"))
                .POST(HttpRequest.BodyPublishers.ofString(create))
                .build();
        try (Client client = new Client(member)) {
            for (int i = 0; i < 4; i++) {
                client.keyValues()
                        .put(PutRequest.newBuilder()
                                .setKey(bytes("d/" + i))
                                .setValue(value)
                                .build());
            }
            try (InputStream events = Http.CLIENT
                    .send(watch, HttpResponse.BodyHandlers.ofInputStream())
                    .body()) {
                client.keyValues()
                        .deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(bytes("d/"))
                                .setRangeEnd(bytes("d0"))
                                .build());
                assertThat(events.readNBytes(10_000)).hasSize(10_000);
                assertThat(client.keyValues()
                                .put(PutRequest.newBuilder()
                                        .setKey(bytes("other"))
                                        .build())
                                .hasHeader())
                        .isTrue();
            }
        }
    }

    /** Only with authentication on do logins wait for bcrypt. */
    @Test
    @Order(6)
    void loginsWithLongPasswords() throws Exception {
        assertThat(member.etcdctl("user", "add", "root:secret").status()).isZero();
        assertThat(member.etcdctl("auth", "enable").text()).contains("Enabled");
        String metrics = member.endpoint() + "/metrics";
        try (Flood flood = new Flood(member.clientPort(), Flood.Manner.ORDINARY)) {
            new Door.Grpc("Auth/Authenticate", "name: 'root' password: 'BIG'").send(Load.LARGEST, flood);
            await().atMost(PATIENCE).until(flood::answered);
        }
        assertThat(member.etcdctl("--user=root:secret", "put", "k", "v").text()).contains("OK");
        await().atMost(PATIENCE).until(() -> used(metrics) < MemoryBudget.SMALL_BYTES);
    }

    private static Stream<DynamicTest> rows(String prefix, Door door, Supplier<Target> target) {
        return Stream.of(Load.values())
                .map(load ->
                        DynamicTest.dynamicTest(prefix + door + " " + load, () -> endure(target.get(), door, load)));
    }

    private static Stream<DynamicTest> chosen(Stream<DynamicTest> rows) {
        Predicate<String> wanted =
                DOORS.isEmpty() ? SAMPLE::contains : Pattern.compile(DOORS).asPredicate();
        return rows.filter(row -> wanted.test(row.getDisplayName()));
    }

    private static void endure(Target target, Door door, Load load) throws Exception {
        String row = target.name() + " " + door + " " + load;

        // The request for the metrics is charged too.
        long idle = used(target.metrics());
        try (Flood flood = new Flood(target.port(), load.manner)) {
            door.send(load, flood);
            if (load.manner == Flood.Manner.ORDINARY) {
                await().alias(row).atMost(PATIENCE).until(flood::answered);
            } else {
                awaitSteady(target);
                assertEssentialsPass(target);
            }
        } finally {
            assertAlive(target, row);
        }
        await().alias(row + ": another client's put")
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> puts(target));
        await().alias(row + ": the budget")
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> used(target.metrics()), bytes -> bytes <= idle);
        assertAlive(target, row);
    }

    /** Until the process has taken as much of the load as it will. */
    private static void awaitSteady(Target target) {
        String metrics = target.metrics().isEmpty() ? member.endpoint() + "/metrics" : target.metrics();
        AtomicLong most = new AtomicLong();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(300)).until(() -> {
            long used = used(metrics);
            return used <= most.getAndAccumulate(used, Math::max);
        });
    }

    private static void assertEssentialsPass(Target target) throws Exception {
        if (target.metrics().isEmpty()) {
            return;
        }
        int port = URI.create(target.metrics()).getPort();
        // Its check may time out behind the load, but it is not refused.
        assertThat(Http.send("GET", "http://127.0.0.1:" + port + "/health", "").body())
                .contains("\"health\"");
        try (Client client = new Client(port)) {
            assertThat(client.keyValues()
                            .deleteRange(DeleteRangeRequest.newBuilder()
                                    .setKey(bytes("absent"))
                                    .build())
                            .hasHeader())
                    .isTrue();
        }
        try (Connection client = new Connection(port)) {
            assertThat(client.call(
                                    LeaseGrpc.getLeaseKeepAliveMethod(),
                                    LeaseKeepAliveRequest.newBuilder().setID(7).build())
                            .next()
                            .getID())
                    .isEqualTo(7);
        }
    }

    private static void assertAlive(Target target, String row) throws Exception {
        for (String log : List.of(member.log(), target.log().call())) {
            assertThat(log.lines()
                            .filter(line -> line.matches(".*OutOf(Direct)?MemoryError.*"))
                            .limit(3))
                    .as(row)
                    .isEmpty();
        }
        assertThat(target.alive().getAsBoolean() && member.process().isAlive())
                .as(row)
                .isTrue();
    }

    private static boolean puts(Target target) throws Exception {
        if (target.metrics().isEmpty()) {
            return Http.send("PUT", "http://127.0.0.1:" + target.port() + "/v2/keys/other", "value=v")
                                    .statusCode()
                            / 100
                    == 2;
        }
        try (Client client = new Client(URI.create(target.metrics()).getPort())) {
            return client.keyValues()
                    .put(PutRequest.newBuilder()
                            .setKey(bytes("other"))
                            .setValue(ByteString.copyFrom(new byte[100_000]))
                            .build())
                    .hasHeader();
        }
    }

    private static long used(String metrics) throws Exception {
        if (metrics.isEmpty()) {
            return 0;
        }
        HttpResponse<String> page = Http.send("GET", metrics, "");
        Matcher value = USED.matcher(page.body());
        assertThat(value.find()).as("%d %.200s", page.statusCode(), page.body()).isTrue();
        return (long) Double.parseDouble(value.group(1));
    }

    /** Starts the proxy when its first row runs. */
    private static Supplier<Target> proxy(String name, String metrics, String... arguments) {
        return Suppliers.memoize(() -> {
            try {
                Server proxy = CommandLines.start(
                        Kind.QUOIN, directory.resolve(name.replace(' ', '-')), SIZES, List.of(arguments));
                proxies.add(proxy);
                Target target = new Target(
                        name,
                        proxy.clientPort(),
                        metrics.isEmpty() ? "" : proxy.endpoint() + metrics,
                        proxy::isAlive,
                        proxy::log);
                await().atMost(PATIENCE).ignoreExceptions().until(() -> used(target.metrics()) >= 0 && puts(target));
                return target;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The kinds of proxy in the distribution's bundle: each has a component with a configuration of its own. */
    private static List<String> proxyComponents() throws IOException {
        try (Stream<Path> jars =
                        Files.walk(Distribution.program("etcd").getParent().resolveSibling("system"));
                ZipFile bundle = new ZipFile(
                        jars.filter(jar -> jar.getFileName().toString().matches("proxy-.*\\.jar"))
                                .findAny()
                                .orElseThrow()
                                .toFile())) {
            Pattern config = Pattern.compile("dev/quoin/proxy/(\\w+)/\\w+Config\\.class");
            return bundle.stream()
                    .map(entry -> config.matcher(entry.getName()))
                    .filter(Matcher::matches)
                    .map(found -> found.group(1))
                    .toList();
        }
    }
}
