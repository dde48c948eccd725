package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.CallScope;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A service that knows nothing of the memory budget, behind the endpoint. */
@Timeout(120)
final class GrpcMemoryTest {
    private static final int MIB = 1 << 20;
    private static final String TOO_MANY = "RESOURCE_EXHAUSTED: etcdserver: too many requests";

    private Running endpoint;
    private Clients clients;
    private Charge others;

    @BeforeEach
    void open() throws Exception {
        endpoint = new Running(Map.of(), Running.BUDGET_BYTES);
        endpoint.services.add(new Careless(), new CallScope());
        clients = new Clients(endpoint.grpcPort());
        others = endpoint.budget.account().open(Charge.Kind.REQUEST);
        others.classify(Charge.Work.WRITE);
    }

    @AfterEach
    void everyByteIsGivenBack() {
        others.close();
        clients.close();
        await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.used() == 0);
        endpoint.close();
    }

    @Test
    void aLargeRequestIsNotReadUntilThereIsRoomAndSmallOnesPassIt() throws Exception {
        others.add(Running.BUDGET_BYTES / 100 * 69);
        Future<PutResponse> large = put(clients, "", MIB);
        await().until(() -> endpoint.budget.used() - others.bytes() > 32 << 10);
        put(clients, "", 100).get();
        assertThat(large).isNotDone();
        assertThat(endpoint.budget.used() - others.bytes()).isLessThan(100 << 10);

        others.set(0);
        large.get();
    }

    @Test
    void writesAreServedWhileReadsHoldTheWholeBudget() throws Exception {
        others.classify(Charge.Work.READ);
        others.add(Running.BUDGET_BYTES / 5);
        others.child(Charge.Kind.RESPONSE).add(Running.BUDGET_BYTES);
        put(clients, "", 1).get();
        put(clients, "", MIB).get();
    }

    @Test
    void manyLargeRequestsOfOneConnectionTakeTurns() throws Exception {
        List<Future<PutResponse>> puts =
                Stream.generate(() -> put(clients, "", MIB)).limit(30).toList();
        for (Future<PutResponse> put : puts) {
            put.get();
        }
    }

    /** Their first windows alone are more than the budget. */
    @Test
    void aBurstOfLargeRequestsOnOneConnectionIsServed() throws Exception {
        others.add(Running.BUDGET_BYTES / 100 * 70);
        PutRequest request = request("", 100 << 10);
        List<Future<PutResponse>> puts = Stream.<Future<PutResponse>>generate(
                        () -> KVGrpc.newFutureStub(clients.channel).put(request))
                .limit(400)
                .toList();
        put(clients, "", 100).get();
        others.set(0);
        for (Future<PutResponse> put : puts) {
            put.get();
        }
        assertThat(endpoint.budget.refusals()).isZero();
    }

    @Test
    void aStreamThatHasUsedSomeOfItsWindowGoesOnWhenTheWindowsAreNarrowed() throws Exception {
        endpoint.services.add(new Echo(), new CallScope());
        var stream = WatchGrpc.newBlockingV2Stub(clients.channel).watch();
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[10_000])))
                .build();
        stream.write(request);
        assertThat(stream.read().getCreated()).isTrue();

        others.add(Running.BUDGET_BYTES / 100 * 69);
        Future<PutResponse> large = put(clients, "", MIB);
        await().until(() -> endpoint.budget.waiting() == 1);
        // After this round trip the client has the new settings.
        put(clients, "", 1).get();
        stream.write(request);
        assertThat(stream.read().getCreated()).isTrue();
        assertThat(large).isNotDone();
    }

    @Test
    void withAFullBudgetAllButDeletesWait() throws Exception {
        FullBudget full = new FullBudget(endpoint.budget);
        Future<PutResponse> put = put(clients, "", 1);
        assertThat(KVGrpc.newBlockingStub(clients.channel)
                        .deleteRange(DeleteRangeRequest.getDefaultInstance())
                        .getDeleted())
                .isOne();
        assertThat(put).isNotDone();
        full.close();
        put.get();
    }

    @Test
    void theDeadlineOfACallEndsItsWait() {
        FullBudget full = new FullBudget(endpoint.budget);
        long used = endpoint.budget.used();
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(clients.channel)
                        .withDeadlineAfter(Duration.ofMillis(500))
                        .put(request("", MIB)))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
        await().until(() -> endpoint.budget.used() == used);
        full.close();
    }

    @Test
    void aCallIsRefusedWhenThereIsNoRoomEvenToWait() {
        FullBudget full = new FullBudget(endpoint.budget);
        full.leaveNoRoomToWait();
        assertThatThrownBy(put(clients, "", 1)::get).hasMessageEndingWith(TOO_MANY);
        full.close();
    }

    @Test
    @Tag("ci")
    void oneConnectionCannotTakeItAll() throws Exception {
        put(clients, "", 1).get();
        for (int i = 0; i < 3_000; i++) {
            var unused = put(clients, "unanswered", 1);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.used() > Running.BUDGET_BYTES / 2);
        try (Clients other = new Clients(endpoint.grpcPort())) {
            put(other, "", MIB).get();
        }
        assertThat(endpoint.budget.refusals()).isZero();
    }

    @Test
    void aRequestThatIsLargeOnlyOnceDecodedWaitsForThat() throws Exception {
        others.add(Running.BUDGET_BYTES / 100 * 60);
        TxnRequest empties = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(100_000, Compare.getDefaultInstance()))
                .build();
        Future<TxnResponse> txn = KVGrpc.newFutureStub(clients.channel).txn(empties);
        await().until(() -> endpoint.budget.waiting() == 1);
        put(clients, "", 1).get();
        assertThat(txn).isNotDone();
        others.set(0);
        assertThat(txn.get().getSucceeded()).isTrue();
    }

    @Test
    void aRequestThatIsLargeOnlyOnceDecodedIsRefusedBeforeThat() {
        TxnRequest empties = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(500_000, Compare.getDefaultInstance()))
                .build();
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(clients.channel).txn(empties))
                .hasMessageStartingWith(TOO_MANY + ": the request needs more than the 11 MiB");
    }

    @Test
    void aCompressedRequestWaitsForItsRealSize() throws Exception {
        others.add(Running.BUDGET_BYTES / 100 * 69);
        Future<PutResponse> compressed =
                KVGrpc.newFutureStub(clients.channel).withCompression("gzip").put(request("", MIB));
        put(clients, "", 1).get();
        assertThat(compressed).isNotDone();
        others.set(0);
        compressed.get();
    }

    @Test
    void aRequestThatIsTooLargeOnceDecompressedIsRefusedAsTooLarge() {
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(clients.channel)
                        .withCompression("gzip")
                        .put(request("", 3 * MIB)))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: Decompressed gRPC message exceeds maximum size");
    }

    @Test
    void aStreamThatIsWrittenFasterThanItIsReadIsReset() throws Exception {
        CompletableFuture<Status> closed = new CompletableFuture<>();
        ClientCall<RangeRequest, RangeStreamResponse> call =
                clients.channel.newCall(KVGrpc.getRangeStreamMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(RangeRequest.getDefaultInstance());
        call.halfClose();
        await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.refusals() > 0);
        call.request(Integer.MAX_VALUE);
        assertThat(closed.get().getCode()).isIn(Status.Code.INTERNAL, Status.Code.UNAVAILABLE);
    }

    /** A call does not charge its small responses, so they count only if the endpoint recognizes gRPC's write commands. */
    @Test
    void smallResponsesAreChargedWhileTheClientDoesNotReadThem() {
        ManagedChannel narrow = NettyChannelBuilder.forTarget(clients.channel.authority())
                .flowControlWindow(64 << 10)
                .usePlaintext()
                .build();
        try {
            KVGrpc.newBlockingStub(narrow)
                    .rangeStream(RangeRequest.newBuilder().setLimit(2_000).build())
                    .next();

            await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.used() > MIB);
        } finally {
            narrow.shutdownNow();
        }
    }

    @Test
    void aHeaderBlockThatNeverEndsIsCharged() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            var out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            for (int i = 0; i < 10; i++) {
                // HEADERS, then CONTINUATION: 16 KiB each, none with END_HEADERS.
                out.write(new byte[] {0, 0x40, 0, (byte) (i == 0 ? 1 : 9), 0, 0, 0, 0, 1});
                out.write(new byte[16 << 10]);
            }
            await().until(() -> endpoint.budget.used() >= 160 << 10);
        }
    }

    @Test
    void aClientThatHasStalledDuringItsWaitIsCutOffAfterIt() throws Exception {
        others.add(Running.BUDGET_BYTES / 100 * 71);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            var out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            // POST, http, and literals for :authority, :path and content-type.
            byte[] headers = "\203\206\1\1a\4\24/etcdserverpb.KV/Put\17\20\20application/grpc"
                    .getBytes(StandardCharsets.ISO_8859_1);
            out.write(new byte[] {0, 0, (byte) headers.length, 1, 4, 0, 0, 0, 1});
            out.write(headers);
            // DATA with only the prefix of a message of 1 MiB.
            out.write(new byte[] {0, 0, 5, 0, 0, 0, 0, 0, 1, 0, 0, 0x10, 0, 0});
            // The connection stops looking at its streams when a tick finds that all of them wait.
            await().during(Duration.ofSeconds(2)).until(() -> endpoint.budget.waiting() == 1);

            others.set(0);
            others.add(Running.BUDGET_BYTES / 100 * 71);
            assertThat(endpoint.budget.used() - others.bytes()).isGreaterThan(MIB);
            await().atMost(Duration.ofMinutes(1)).until(() -> endpoint.budget.used() == others.bytes());
            assertThat(firstHeaders(socket).getInt("grpc-status"))
                    .as("a code that clients retry")
                    .isEqualTo(Status.Code.UNAVAILABLE.value());
        }
    }

    private static Http2Headers firstHeaders(Socket socket) throws Exception {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((byte) lengthAndType == Http2FrameTypes.HEADERS) {
                return new DefaultHttp2HeadersDecoder().decodeHeaders(1, Unpooled.wrappedBuffer(payload));
            }
        }
    }

    private static Future<PutResponse> put(Clients from, String key, int bytes) {
        return KVGrpc.newFutureStub(from.channel).put(request(key, bytes));
    }

    private static PutRequest request(String key, int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static final class Echo extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    responses.onNext(WatchResponse.newBuilder().setCreated(true).build());
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private static final class Careless extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            if (request.getKey().isEmpty()) {
                response.onNext(PutResponse.getDefaultInstance());
                response.onCompleted();
            }
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
            response.onNext(TxnResponse.newBuilder().setSucceeded(true).build());
            response.onCompleted();
        }

        @Override
        public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> response) {
            response.onNext(DeleteRangeResponse.newBuilder().setDeleted(1).build());
            response.onCompleted();
        }

        @Override
        public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> responses) {
            // A limit asks for that many small responses.
            boolean small = request.getLimit() > 0;
            long count = small ? request.getLimit() : 2 * Running.BUDGET_BYTES / MIB;
            KeyValue.Builder pair = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[small ? 1_000 : MIB]));
            for (long i = 0; i < count; i++) {
                responses.onNext(RangeStreamResponse.newBuilder()
                        .setRangeResponse(RangeResponse.newBuilder().addKvs(pair))
                        .build());
            }
        }
    }
}
