package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.calls.CallScope;
import dev.quoin.itests.support.RawHttp2;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client interleaves its requests, and sends nothing while one of them has no window, as HAProxy does. */
@Timeout(120)
final class BlockingProxyTest {
    private static final int REQUESTS = 30;
    private static final int VALUE_BYTES = 500_000;
    private static final int FRAME_BYTES = 16_000;

    enum Protocol {
        GRPC,
        HTTP,
        HTTP_WITHOUT_LENGTH
    }

    @TempDir
    private Path directory;

    private final Set<Integer> hashes = ConcurrentHashMap.newKeySet();
    private final List<RawHttp2> connections = new ArrayList<>();
    private Running endpoint;

    private void open(Path data) throws EndpointException {
        endpoint = new Running(Map.of("data-dir", data.toString()), Running.BUDGET_BYTES).metered();
        endpoint.services.add(new Store(), new CallScope());
        endpoint.paths.add(
                (request, responder) -> {
                    hashes.add(Arrays.hashCode(request.body()));
                    responder.respond(200, "text/plain", "");
                },
                new CallScope(),
                List.of("/put"),
                Set.of("client"));
    }

    @AfterEach
    void everyByteIsGivenBack() throws IOException {
        for (RawHttp2 connection : connections) {
            connection.close();
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.used() == 0);
        endpoint.close();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"GRPC, 1", "GRPC, 30", "HTTP, 1", "HTTP_WITHOUT_LENGTH, 1"})
    void aBurstThatExceedsTheBudgetArrivesWhole(Protocol protocol, int connectionCount) throws Exception {
        open(directory);
        sendInTurns(protocol, connectionCount);

        assertThat(hashes)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, REQUESTS)
                        .mapToObj(i -> Arrays.hashCode(value(i)))
                        .toList());
        assertThat(endpoint.spooled()).isPositive();
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void withoutDiskSpaceTheWaitingCallsAreRefusedAndTheOthersServed() throws Exception {
        // No file can be created there.
        open(Path.of("/proc/self"));
        sendInTurns(Protocol.GRPC, 1);

        assertThat(hashes).isNotEmpty();
        assertThat(endpoint.refused("spool")).isEqualTo(REQUESTS - hashes.size());
        assertThat(endpoint.refused("request_stall")).isZero();
    }

    /** nginx opens a connection for each call, and each sends a whole window before it can be narrowed. */
    @Test
    void callsThatLeaveNoMemoryToWaitAreSpooled() throws Exception {
        open(directory);
        byte[] body = Arrays.copyOf(body(Protocol.GRPC, 0), 60_000);
        FullBudget full = new FullBudget(endpoint.budget, false);
        for (int i = 0; i < 130; i++) {
            RawHttp2 connection = connect();
            connection.data(connection.call("KV/Put"), body, false);
            connection.roundTrip();
        }
        assertThat(endpoint.budget.refusals()).isZero();
        for (RawHttp2 connection : connections) {
            connection.close();
        }
        await("the room of abandoned calls is freed").until(() -> endpoint.spooled() > 0);
        full.close();
    }

    @Test
    void aCallThatOnlyWaitsIsNotSpooled() throws Exception {
        open(directory);
        FullBudget full = new FullBudget(endpoint.budget, false);
        try (Clients clients = new Clients(endpoint.grpcPort())) {
            var put = KVGrpc.newFutureStub(clients.channel).put(request(0));
            await().during(Duration.ofMillis(600)).until(() -> endpoint.budget.waiting() == 1);
            full.close();
            put.get();
        }
        assertThat(endpoint.spooled()).isZero();
    }

    private RawHttp2 connect() throws IOException {
        RawHttp2 connection = new RawHttp2(endpoint.grpcPort(), 60_000);
        connections.add(connection);
        return connection;
    }

    private void sendInTurns(Protocol protocol, int connectionCount) throws IOException {
        int[] streams = new int[REQUESTS];
        byte[][] bodies = new byte[REQUESTS][];
        for (int i = 0; i < REQUESTS; i++) {
            RawHttp2 connection = i < connectionCount ? connect() : connections.get(i % connectionCount);
            bodies[i] = body(protocol, i);
            streams[i] = switch (protocol) {
                case GRPC -> connection.call("KV/Put");
                case HTTP -> connection.post("/put", "content-length", Integer.toString(VALUE_BYTES));
                case HTTP_WITHOUT_LENGTH -> connection.post("/put");
            };
        }
        int length = bodies[0].length;
        for (int at = 0; at < length; at += FRAME_BYTES) {
            int end = Math.min(length, at + FRAME_BYTES);
            for (int i = 0; i < REQUESTS; i++) {
                connections
                        .get(i % connectionCount)
                        .data(streams[i], Arrays.copyOfRange(bodies[i], at, end), end == length);
            }
        }
        for (int i = 0; i < REQUESTS; i++) {
            connections.get(i % connectionCount).answered(streams[i]);
        }
    }

    private static byte[] body(Protocol protocol, int seed) {
        return protocol == Protocol.GRPC ? RawHttp2.message(request(seed).toByteArray()) : value(seed);
    }

    private static PutRequest request(int seed) {
        return PutRequest.newBuilder()
                .setValue(ByteString.copyFrom(value(seed)))
                .build();
    }

    private static byte[] value(int seed) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(seed).nextBytes(value);
        return value;
    }

    private final class Store extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            hashes.add(Arrays.hashCode(request.getValue().toByteArray()));
            response.onNext(PutResponse.getDefaultInstance());
            response.onCompleted();
        }
    }
}
