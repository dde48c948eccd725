package dev.quoin.compat.memory;

import static dev.quoin.compat.memory.Connection.bytes;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bursts that are far more than the memory budget of a container of 512 MiB. As with etcd, every request is served. */
@Tag("long")
class BurstsTest {
    private static final Map<String, String> SIZES = Map.of("QUOIN_HEAP", "229m", "QUOIN_DIRECT", "85m");
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int LISTED_KEYS = 30;
    private static final RangeRequest LIST = RangeRequest.newBuilder()
            .setKey(bytes("/list/"))
            .setRangeEnd(bytes("/list0"))
            .build();

    private static Server member;
    private static Server proxy;
    private List<String> refusalsBefore = List.of();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        member = Server.start(
                Kind.QUOIN, directory.resolve("data"), SIZES, "--enable-v2", "--experimental-enable-v2v3=/v2");
        proxy = CommandLines.start(
                Kind.QUOIN,
                directory.resolve("proxy"),
                SIZES,
                List.of(
                        "grpc-proxy",
                        "start",
                        "--listen-addr=127.0.0.1:PORT",
                        "--advertise-client-url=",
                        "--endpoints=" + member.endpoint()));
        try (Connection client = new Connection(member)) {
            for (int i = 0; i < LISTED_KEYS; i++) {
                client.keyValues().put(put("/list/" + i, 1_000_000).build());
            }
        }
        await().atMost(PATIENCE).until(() -> Http.succeeds(proxy.endpoint() + "/proxy/metrics"));
    }

    @BeforeEach
    void countRefusals() throws IOException {
        refusalsBefore = refusals();
    }

    @AfterEach
    void nothingWasRefused() throws IOException {
        assertThat(refusals()).hasSize(2).isEqualTo(refusalsBefore);
    }

    private static List<String> refusals() throws IOException {
        return (Http.get(member.endpoint() + "/metrics") + Http.get(proxy.endpoint() + "/proxy/metrics"))
                .lines()
                .filter(line -> line.startsWith("quoin_memory_budget_refused_total"))
                .toList();
    }

    @AfterAll
    static void stop() {
        proxy.close();
        member.close();
    }

    @ParameterizedTest(name = "through the proxy: {0}")
    @ValueSource(booleans = {false, true})
    void largeTransactionsWithLargeResponses(boolean proxied) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 128; i++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(put("/box/" + i, 11_000).setPrevKv(true)));
        }
        TxnRequest request = txn.build();
        assertThat(burst(proxied, 36, stub -> stub.txn(request), TxnResponse::getResponsesCount))
                .containsOnly(128);
    }

    @ParameterizedTest(name = "through the proxy: {0}")
    @ValueSource(booleans = {false, true})
    void aThousandLargePuts(boolean proxied) {
        PutRequest request = put("/put", 80_000).build();
        assertThat(burst(proxied, 1_000, stub -> stub.put(request), put -> put.hasHeader() ? 1 : 0))
                .containsOnly(1);
    }

    @ParameterizedTest(name = "through the proxy: {0}")
    @ValueSource(booleans = {false, true})
    void twentyThousandSmallReads(boolean proxied) {
        RangeRequest count = LIST.toBuilder().setCountOnly(true).build();
        assertThat(burst(proxied, 20_000, stub -> stub.range(count), range -> (int) range.getCount()))
                .containsOnly(LISTED_KEYS);
    }

    @ParameterizedTest(name = "through the proxy: {0}")
    @ValueSource(booleans = {false, true})
    void listsOf30Megabytes(boolean proxied) {
        assertThat(burst(proxied, 4, stub -> stub.range(LIST), RangeResponse::getKvsCount))
                .containsOnly(LISTED_KEYS);
    }

    @ParameterizedTest(name = "through the proxy: {0}")
    @ValueSource(booleans = {false, true})
    void fiveThousandWatchStreams(boolean proxied) throws InterruptedException {
        WatchRequest create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("watched")))
                .build();
        try (Connection client = new Connection((proxied ? proxy : member).clientPort())) {
            List<Connection.Call<WatchResponse>> streams = Stream.generate(
                            () -> client.open(WatchGrpc.getWatchMethod(), create))
                    .limit(5_000)
                    .toList();
            for (Connection.Call<WatchResponse> stream : streams) {
                assertThat(stream.next().getCancelReason()).isEmpty();
            }
            client.keyValues().put(put("beside", 1_500_000).build());
            client.keyValues().put(put("watched", 10).build());
            for (Connection.Call<WatchResponse> stream : streams) {
                assertThat(stream.next().getEventsCount()).isOne();
            }
        }
    }

    @ParameterizedTest(name = "chunked: {0}")
    @ValueSource(booleans = {false, true})
    void largePutsThroughTheGateway(boolean chunked) {
        byte[] body =
                ("{\"key\":\"Zw==\",\"prev_kv\":true,\"value\":\"" + "AAAA".repeat(300_000) + "\"}").getBytes(US_ASCII);
        HttpRequest put = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/kv/put"))
                .POST(
                        chunked
                                ? HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))
                                : HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        assertThat(lengths(put, 60)).allMatch(length -> length > 0);
    }

    @Test
    void listsThroughTheGateway() {
        HttpRequest list = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\":\"L2xpc3Qv\",\"range_end\":\"L2xpc3Qw\",\"limit\":15}"))
                .build();
        assertThat(lengths(list, 6)).allMatch(length -> length > 20_000_000);
    }

    @Test
    void v2ListingsOfKeysInTheV3Store() throws IOException {
        String directory = member.endpoint() + "/v2/keys/listed";
        fillV2("listed");
        assertThat(lengths(HttpRequest.newBuilder(URI.create(directory)).build(), 8))
                .allMatch(length -> length > 12_000_000);
    }

    @Test
    void aLargeV2ListingHasEachValueAtItsKey() throws IOException {
        List<String> keys = List.of("/tree/a/x", "/tree/a/y/z", "/tree/a-b", "/tree/b", "/tree/c", "/tree/d/e");
        for (String key : keys) {
            String value = key + "=" + "x".repeat(key.equals("/tree/c") ? 1_200_000 : 10);
            assertThat(Http.send("PUT", member.endpoint() + "/v2/keys" + key, "value=" + value)
                            .statusCode())
                    .isEqualTo(201);
        }
        String listing = Http.get(member.endpoint() + "/v2/keys/tree?recursive=true");
        assertThat(Pattern.compile("\"key\":\"([^\"]*)\",\"value\":\"\\1=x")
                        .matcher(listing)
                        .results()
                        .map(found -> found.group(1)))
                .containsExactlyElementsOf(keys);
    }

    @Test
    void othersAreServedBesideV2ListingsThatAreNeverRead() throws IOException {
        fillV2("unread");
        try (Flood flood = new Flood(member.clientPort(), Flood.Manner.UNREAD);
                Connection client = new Connection(member)) {
            flood.http("GET /v2/keys/unread HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII), 40);
            HttpRequest listing = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v2/keys/unread"))
                    .build();
            assertThat(lengths(listing, 1)).allMatch(length -> length > 12_000_000);
            assertThat(client.keyValues().put(put("small", 10).build()).hasHeader())
                    .isTrue();
            assertThat(Http.get(member.endpoint() + "/health")).contains("true");
        }
    }

    /** 12 MB in one directory. */
    private static void fillV2(String directory) throws IOException {
        for (int i = 0; i < 120; i++) {
            String key = member.endpoint() + "/v2/keys/" + directory + "/" + i + "?noValueOnSuccess=true";
            assertThat(Http.send("PUT", key, "value=" + "x".repeat(100_000)).statusCode())
                    .isEqualTo(201);
        }
    }

    /** Sends calls at once on one connection, and returns a number for each response. */
    private static <R> List<Integer> burst(
            boolean proxied,
            int calls,
            Function<KVGrpc.KVFutureStub, ListenableFuture<R>> call,
            ToIntFunction<R> measure) {
        try (Connection client = new Connection((proxied ? proxy : member).clientPort())) {
            KVGrpc.KVFutureStub stub =
                    KVGrpc.newFutureStub(client.keyValues().getChannel()).withDeadlineAfter(PATIENCE);
            return Futures.getUnchecked(Futures.allAsList(Stream.generate(
                            () -> Futures.<R, Integer>transform(call.apply(stub), measure::applyAsInt, Runnable::run))
                    .limit(calls)
                    .toList()));
        }
    }

    /** Sends a request on so many connections at once, and returns the lengths of the responses, which must be successes. */
    private static List<Long> lengths(HttpRequest request, int connections) {
        List<CompletableFuture<Long>> lengths = Stream.generate(() -> {
                    AtomicLong length = new AtomicLong();
                    return Http.CLIENT
                            .sendAsync(
                                    request,
                                    HttpResponse.BodyHandlers.ofByteArrayConsumer(
                                            part -> part.ifPresent(bytes -> length.addAndGet(bytes.length))))
                            .thenApply(response -> {
                                assertThat(response.statusCode()).isEqualTo(200);
                                return length.get();
                            });
                })
                .limit(connections)
                .toList();
        assertThat(CompletableFuture.allOf(lengths.toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(PATIENCE);
        return lengths.stream().map(CompletableFuture::join).toList();
    }

    private static PutRequest.Builder put(String key, int bytes) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(ByteString.copyFrom(new byte[bytes]));
    }
}
