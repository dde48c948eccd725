package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.CallScope;
import dev.quoin.itests.support.RawHttp2;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of an HTTP/2 connection, their metrics, and its end. {@code ConnectionLimitsTest} compares them with etcd's. */
@Timeout(120)
final class ClientPortTest {
    private static final byte[] EMPTY = RawHttp2.message(new byte[0]);

    /** More than the buffers of a socket hold. */
    private static final int RANGE_BYTES = 10 << 20;

    @TempDir
    private Path directory;

    private Running endpoint;
    private RawHttp2 client;

    private void open(boolean tls, Map<String, Object> more) throws Exception {
        Map<String, Object> flags = new HashMap<>(more);
        if (tls) {
            flags.putAll(Map.of(
                    "listen-client-urls", "https://127.0.0.1:0", "auto-tls", true, "data-dir", directory.toString()));
        }
        endpoint = new Running(flags, 4 * Running.BUDGET_BYTES).metered();
        endpoint.services.add(new Store(), new CallScope());
        endpoint.services.add(new NeverReads(), new CallScope());
        client = tls
                ? RawHttp2.withTls(endpoint.grpcPort(), directory, 60_000)
                : new RawHttp2(endpoint.grpcPort(), 60_000);
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        endpoint.close();
    }

    @ParameterizedTest
    @CsvSource({"true, '', 0", "false, '', 1", "true, https://127.0.0.1:0, 1"})
    void pingsAreLimitedUnlessATlsPortAlsoServesHttp(boolean tls, String httpUrl, int refusals) throws Exception {
        open(tls, httpUrl.isEmpty() ? Map.of() : Map.of("listen-client-http-urls", httpUrl));
        assertThat(client.survivesPings(20)).isEqualTo(refusals == 0);
        assertThat(endpoint.refused("pings")).isEqualTo(refusals);
    }

    @ParameterizedTest
    @CsvSource({"true, 1000000, 0", "true, 1100000, 1", "false, 2000000, 0", "false, 3000000, 1"})
    void headersAboveTheLimitAreRefusedAndCounted(boolean tls, int bytes, int refusals) throws Exception {
        open(tls, Map.of());
        assertThat(client.servesHeader("KV/Put", EMPTY, bytes)).isEqualTo(refusals == 0);
        await().until(() -> endpoint.refused("header_size") == refusals);
    }

    @Test
    void aStreamAMessageAndAConnectionAboveTheirLimitsAreCounted() throws Exception {
        open(false, Map.of("max-concurrent-streams", 1L, "max-client-connections", 1L));
        client.roundTrip();
        int first = client.call("KV/Put");
        assertThat(client.answered(client.call("KV/Put"))).isFalse();
        assertThat(endpoint.refused("streams")).isOne();

        client.data(first, new byte[] {0, 1, 0, 0, 0}, true);
        await().until(() -> endpoint.refused("request_size") == 1);

        assertThat(exchange(false, "PRI")).isEmpty();
        assertThat(endpoint.refused("connections")).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aFullPortAnswersProbesAndNothingElse(boolean tls) throws Exception {
        open(tls, Map.of("max-client-connections", 1L));
        client.roundTrip();
        endpoint.paths.add(
                (request, responder) -> responder.respond(200, Map.of(), new byte[0]),
                new CallScope(),
                List.of("/health", "/livez", "/readyz", "/version"),
                Set.of("client"));
        // More rounds than there are places for such connections.
        for (int round = 0; round < 12; round++) {
            for (String path : List.of("/health", "/livez", "/readyz?verbose")) {
                assertThat(exchange(tls, "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n"))
                        .startsWith("HTTP/1.1 200")
                        .containsIgnoringCase("Connection: close");
            }
        }
        assertThat(exchange(tls, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n")).isEmpty();
        assertThat(exchange(tls, "POST /health HTTP/1.1\r\nHost: x\r\n\r\n")).isEmpty();
        assertThat(exchange(tls, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).isEmpty();
        client.roundTrip();
    }

    /** Sends a request on a new connection, and returns all that comes until the member closes it. */
    private String exchange(boolean tls, String request) throws Exception {
        try (Socket socket = tls ? tlsSocket() : new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** It offers both versions of HTTP, as the kubelet and curl do. */
    private Socket tlsSocket() throws Exception {
        SSLSocket socket = RawHttp2.tlsSocket(endpoint.grpcPort(), directory, "h2", "http/1.1");
        socket.startHandshake();
        assertThat(socket.getApplicationProtocol()).isEqualTo("http/1.1");
        return socket;
    }

    @Test
    void aClientOfAnHttpPortMayCancelManyRequests() throws Exception {
        open(true, Map.of("listen-client-http-urls", "https://127.0.0.1:0"));
        endpoint.paths.add((request, responder) -> {}, new CallScope(), List.of("/poll"), Set.of("client"));
        try (RawHttp2 http = RawHttp2.withTls(endpoint.httpPort(0), directory, 60_000)) {
            for (int i = 0; i < 300; i++) {
                http.cancel(http.post("/poll"));
            }
            assertThat(http.survivesPings(2)).isTrue();
        }
    }

    @Test
    void clientsThatMustConnectAgainKeepTheirRequestsInFlightAndFindThePortOpen() throws Exception {
        open(false, Map.of());
        endpoint.paths.add(
                (request, responder) -> responder.respond(200, Map.of(), new byte[0]),
                new CallScope(),
                List.of("/get"),
                Set.of("client"));
        try (Socket http1 = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            http1.setSoTimeout(60_000);
            http1.getOutputStream().write("GET /get HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            assertThat(http1.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 200");
            int put = client.call("KV/Put");
            client.roundTrip();

            endpoint.reconnectClients();

            assertThat(client.await(RawHttp2.GO_AWAY).orElseThrow().errorCode()).isZero();
            client.data(put, EMPTY, true);
            assertThat(client.answered(put)).isTrue();
            assertThat(http1.getInputStream().readAllBytes()).asString(US_ASCII).endsWith("\r\n\r\n");
        }
        try (RawHttp2 again = new RawHttp2(endpoint.grpcPort(), 60_000)) {
            int put = again.call("KV/Put");
            again.data(put, EMPTY, true);
            assertThat(again.answered(put)).isTrue();
        }
    }

    @Test
    void aDrainSendsGoAwayAndWaitsForARequestButNotForAWatch() throws Exception {
        open(false, Map.of());
        client.watch();
        int put = client.call("KV/Put");
        client.roundTrip();
        CompletableFuture<Integer> unfinished = CompletableFuture.supplyAsync(endpoint::drain);

        assertThat(client.await(RawHttp2.GO_AWAY).orElseThrow().errorCode()).isZero();
        client.acknowledge(client.await(RawHttp2.PING).orElseThrow());
        await().during(Duration.ofMillis(300)).until(() -> !unfinished.isDone());
        client.data(put, EMPTY, true);

        assertThat(client.answered(put)).isTrue();
        assertThat(unfinished.get()).isZero();
    }

    @Test
    @Tag("long")
    void onlyAClientThatCouldSendTimesOut() throws Exception {
        open(false, Map.of());
        int unread = client.call("Watch/Watch");
        client.roundTrip();
        // Small messages, of which the last is cut off by the end of the window.
        byte[] message = RawHttp2.message(new byte[1_000]);
        while (client.window(unread) > 0) {
            client.data(unread, Arrays.copyOf(message, Math.min(message.length, client.window(unread))), false);
        }
        int stalled = client.call("KV/Put");
        client.data(stalled, new byte[] {0, 0, 0, 0, 9}, false);
        client.roundTrip();

        FullBudget full = new FullBudget(endpoint.budget);
        assertThat(client.answered(stalled)).isFalse();
        await().during(Duration.ofSeconds(2)).until(() -> endpoint.refused("request_stall") == 1);
        full.close();
    }

    @Test
    @Tag("long")
    void handshakesWithTheSameHostExcuseAStallButNotForEver() throws Exception {
        open(true, Map.of());
        endpoint.paths.add((request, responder) -> {}, new CallScope(), List.of("/put"), Set.of("client"));
        client.data(client.call("KV/Put"), new byte[] {0, 0, 0, 0, 9}, false);
        client.data(client.post("/put"), new byte[1], false);
        client.roundTrip();
        Callable<Long> timeoutsAfterAHandshake = () -> {
            try (RawHttp2 other = RawHttp2.withTls(endpoint.grpcPort(), directory, 60_000)) {
                other.roundTrip();
            }
            return endpoint.refused("request_stall");
        };

        FullBudget full = new FullBudget(endpoint.budget);
        var paced = await().pollInterval(Duration.ofMillis(300)).atMost(Duration.ofSeconds(50));
        paced.during(Duration.ofSeconds(9)).until(timeoutsAfterAHandshake, count -> count == 0);
        paced.until(timeoutsAfterAHandshake, count -> count == 2);
        full.close();
    }

    @Test
    @Tag("long")
    void aHandshakeThatNeverBeginsTimesOut() throws Exception {
        open(true, Map.of());
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            silent.setSoTimeout(50_000);
            silent.getInputStream().readAllBytes();
        }
        assertThat(endpoint.refused("handshake_time")).isOne();
        assertThat(client.survivesPings(1)).isTrue();
    }

    @Test
    @Tag("long")
    void aReaderBehindAFullSocketIsCutOffEarlyOnlyIfOtherResponsesWait() throws Exception {
        open(false, Map.of());
        client.openWindow(0);
        // This call comes first, so that it uses up its window before the socket is full.
        client.data(client.call("KV/Range"), EMPTY, true);
        int withWindow = client.call("KV/Range");
        client.openWindow(withWindow);
        client.data(withWindow, EMPTY, true);
        await().until(() -> endpoint.budget.used() > RANGE_BYTES);

        var patiently = await().atMost(Duration.ofSeconds(30));
        Charge behind = FullBudget.waitingResponse(endpoint.budget, Charge.Work.CATCH_UP);
        patiently.during(Duration.ofSeconds(3)).until(() -> endpoint.refused("response_stall") == 1);
        Charge prompt = FullBudget.waitingResponse(endpoint.budget, Charge.Work.WATCH);
        patiently.until(() -> endpoint.refused("response_stall") == 2);
        prompt.close();
        behind.close();
    }

    private static final class Store extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            response.onNext(RangeResponse.newBuilder()
                    .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[RANGE_BYTES])))
                    .build());
            response.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            response.onNext(PutResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    private static final class NeverReads extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            ((ServerCallStreamObserver<WatchResponse>) responses).disableAutoRequest();
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {}

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
