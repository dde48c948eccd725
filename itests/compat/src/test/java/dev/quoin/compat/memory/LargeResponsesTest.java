package dev.quoin.compat.memory;

import static dev.quoin.compat.memory.Connection.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortOrder;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One member, whose values take more than its heap. */
@Tag("long")
class LargeResponsesTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 1_000_000;
    private static final Map<String, String> SMALL = Map.of("QUOIN_HEAP", "96m", "QUOIN_DIRECT", "48m");
    private static final ByteString FROM = bytes("/box/");
    private static final ByteString END = bytes("/box0");
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(FROM).setRangeEnd(END).build();

    private static Server server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = Server.start(Kind.QUOIN, directory.resolve("data"), SMALL, "--compatibility-level=3.7");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void theMemberHasSurvived() {
        try (Connection client = new Connection(server)) {
            assertThat(client.keyValues().put(put(0).build()).hasHeader()).isTrue();
            assertIs(client.keyValues().range(single(0)).getKvs(0), 0);
        }
    }

    /** Puts the keys unless an earlier test has left them. */
    private static void fill() {
        try (Connection client = new Connection(server)) {
            if (client.keyValues()
                            .range(ALL.toBuilder().setCountOnly(true).build())
                            .getCount()
                    < KEYS) {
                for (int i = 0; i < KEYS; i++) {
                    client.keyValues().put(put(i).build());
                }
            }
        }
    }

    @Test
    void answersLargeRangesAtOnceAndWhole() throws Exception {
        fill();
        try (Connection client = new Connection(server)) {
            List<Connection.Call<RangeResponse>> calls = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                calls.add(client.call(KVGrpc.getRangeMethod(), ALL));
            }
            for (Connection.Call<RangeResponse> call : calls) {
                RangeResponse response = call.next();
                assertThat(response.getCount()).isEqualTo(KEYS);
                assertThat(response.getHeader().getClusterId()).isNotZero();
                assertWhole(response.getKvsList());
            }
        }
    }

    @Test
    void streamsARangeInChunksOfWhichOnlyTheLastHasAHeader() throws Exception {
        fill();
        try (Connection client = new Connection(server)) {
            Connection.Call<RangeStreamResponse> call = client.call(KVGrpc.getRangeStreamMethod(), ALL);
            int keys = 0;
            RangeResponse chunk;
            do {
                chunk = call.next().getRangeResponse();
                assertThat(chunk.getSerializedSize()).isLessThan(4 << 20);
                for (KeyValue keyValue : chunk.getKvsList()) {
                    assertIs(keyValue, keys++);
                }
            } while (!chunk.hasHeader());
            assertThat(keys).isEqualTo(KEYS);
            assertThat(chunk.getCount()).isEqualTo(KEYS);
            assertThat(call.status().isOk()).isTrue();

            RangeRequest sorted =
                    ALL.toBuilder().setSortOrder(SortOrder.DESCEND).build();
            assertThat(client.call(KVGrpc.getRangeStreamMethod(), sorted).status())
                    .returns(Status.Code.UNIMPLEMENTED, Status::getCode)
                    .returns("RangeStream does not support custom sort orders", Status::getDescription);
        }
    }

    @Test
    void servesOthersWhileAClientReadsNoneOfItsResponses() throws Exception {
        fill();
        try (Connection deaf = new Connection(server);
                Connection client = new Connection(server)) {
            List<Connection.Call<RangeResponse>> unread = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                unread.add(deaf.call(KVGrpc.getRangeMethod(), single(i % KEYS)));
                deaf.call(
                        WatchGrpc.getWatchMethod(),
                        WatchRequest.newBuilder()
                                .setCreateRequest(watchAll().setStartRevision(1))
                                .build());
            }
            unread.get(0).awaitAnswered();
            for (int i = 0; i < 20; i++) {
                assertIs(client.keyValues().range(single(i)).getKvs(0), i);
            }
        }
    }

    @Test
    void keepsMaintenanceAliveWhileClientsReadNothingOfTheirSnapshots() throws Exception {
        fill();
        SnapshotRequest snapshot = SnapshotRequest.getDefaultInstance();
        try (Connection deaf = new Connection(server);
                Connection other = new Connection(server);
                Client client = new Client(server)) {
            List<Connection.Call<SnapshotResponse>> unread = new ArrayList<>();
            for (int i = 0; i < 19; i++) {
                unread.add(deaf.call(MaintenanceGrpc.getSnapshotMethod(), snapshot));
            }
            unread.get(1).awaitAnswered();
            assertThat(client.maintenance()
                            .hashKV(HashKVRequest.getDefaultInstance())
                            .hasHeader())
                    .isTrue();
            unread.subList(2, 19).forEach(Connection.Call::cancel);
            // A round trip, after which the server has seen the cancellations.
            deaf.call(
                            KVGrpc.getRangeMethod(),
                            ALL.toBuilder().setCountOnly(true).build())
                    .awaitAnswered();

            Connection.Call<SnapshotResponse> read = other.call(MaintenanceGrpc.getSnapshotMethod(), snapshot);
            assertThat(read.next().getRemainingBytes()).isGreaterThan((long) KEYS * VALUE_BYTES / 2);
        }
    }

    @Test
    void answersAWritingTransactionWithLargeReadsAndStartsAgainAfterIt() throws Exception {
        fill();
        RequestOp.Builder list = RequestOp.newBuilder().setRequestRange(ALL);
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(0).setPrevKv(true)))
                .addSuccess(list);
        try (Connection client = new Connection(server)) {
            TxnResponse response = client.keyValues().txn(txn.build());
            KeyValue previous = response.getResponses(0).getResponsePut().getPrevKv();
            assertIs(previous, 0);
            assertWhole(response.getResponses(1).getResponseRange().getKvsList());
            assertThat(response.getResponses(1).getResponseRange().getKvs(0).getVersion())
                    .isEqualTo(previous.getVersion() + 1);
        }
        server.kill();
        server.start();
        try (Connection client = new Connection(server)) {
            assertWhole(client.keyValues().range(ALL).getKvsList());
        }
    }

    @Test
    void deletesEverythingWithItsPreviousValuesWhileItIsWatched() throws Exception {
        fill();
        try (Connection client = new Connection(server);
                Connection watching = new Connection(server)) {
            Connection.Call<WatchResponse> plain = watching.watch(watchAll());
            Connection.Call<WatchResponse> few =
                    watching.watch(watchAll().setRangeEnd(key(6)).setPrevKv(true));
            Connection.Call<WatchResponse> all = watching.watch(watchAll().setPrevKv(true));

            DeleteRangeResponse response = client.keyValues()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(FROM)
                            .setRangeEnd(END)
                            .setPrevKv(true)
                            .build());

            assertThat(response.getDeleted()).isEqualTo(KEYS);
            assertWhole(response.getPrevKvsList());
            assertThat(plain.next().getEventsCount()).isEqualTo(KEYS);
            List<Event> events = few.next().getEventsList();
            assertThat(events.size()).isEqualTo(6);
            assertIs(events.get(5).getPrevKv(), 5);
            assertWhole(
                    all.next().getEventsList().stream().map(Event::getPrevKv).toList());
        }
    }

    @Test
    void cancelsAWatcherOfARevisionThatIsTooLargeEvenAfterCompression() throws Exception {
        try (Connection client = new Connection(server);
                Connection watching = new Connection(server)) {
            Random random = new Random(0);
            byte[] incompressible = new byte[VALUE_BYTES];
            for (int i = 0; i < KEYS; i++) {
                random.nextBytes(incompressible);
                client.keyValues()
                        .put(put(i).setValue(ByteString.copyFrom(incompressible))
                                .build());
            }
            Connection.Call<WatchResponse> all = watching.watch(watchAll().setPrevKv(true));

            DeleteRangeResponse response = client.keyValues()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(FROM)
                            .setRangeEnd(END)
                            .build());

            WatchResponse refusal = all.next();
            assertThat(refusal.getCanceled()).isTrue();
            assertThat(refusal.getCompactRevision())
                    .isEqualTo(response.getHeader().getRevision() + 1);
        }
    }

    @Test
    void answersEtcdctlInPieces() throws Exception {
        fill();
        ProcessBuilder get = new ProcessBuilder(
                SystemEtcd.CLIENT.toString(),
                "--endpoints=" + server.endpoint(),
                "--command-timeout=5m",
                "--keepalive-timeout=5m",
                "get",
                "/box/",
                "--prefix",
                "--write-out=protobuf");
        get.environment().put("ETCDCTL_API", "3");
        Process etcdctl = get.redirectErrorStream(true).start();
        assertThat(etcdctl.getInputStream().transferTo(OutputStream.nullOutputStream()))
                .isBetween((long) KEYS * VALUE_BYTES, KEYS * (VALUE_BYTES + 100L));
        assertThat(etcdctl.waitFor()).isZero();
    }

    @Test
    void refusesAResponseThatIsTooLargeForAGrpcMessage() {
        fill();
        TxnRequest.Builder lists = TxnRequest.newBuilder();
        while ((long) lists.getSuccessCount() * KEYS * VALUE_BYTES <= Integer.MAX_VALUE) {
            lists.addSuccess(RequestOp.newBuilder().setRequestRange(ALL));
        }
        try (Connection client = new Connection(server)) {
            Status status = client.call(KVGrpc.getTxnMethod(), lists.build()).status();
            assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(status.getDescription()).contains("the limit of a gRPC message");
        }
    }

    private static WatchCreateRequest.Builder watchAll() {
        return WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(END);
    }

    private static RangeRequest single(int i) {
        return RangeRequest.newBuilder().setKey(key(i)).build();
    }

    private static PutRequest.Builder put(int i) {
        return PutRequest.newBuilder().setKey(key(i)).setValue(value(i));
    }

    private static ByteString key(int i) {
        return bytes("/box/" + (10_000 + i));
    }

    private static ByteString value(int i) {
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) i);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    private static void assertWhole(List<KeyValue> keyValues) {
        assertThat(keyValues.size()).isEqualTo(KEYS);
        for (int i = 0; i < KEYS; i++) {
            assertIs(keyValues.get(i), i);
        }
    }

    private static void assertIs(KeyValue keyValue, int i) {
        assertThat(keyValue.getKey().toStringUtf8()).isEqualTo(key(i).toStringUtf8());
        assertThat(keyValue.getValue().asReadOnlyByteBuffer().equals(value(i).asReadOnlyByteBuffer()))
                .as("value of key %d", i)
                .isTrue();
    }
}
