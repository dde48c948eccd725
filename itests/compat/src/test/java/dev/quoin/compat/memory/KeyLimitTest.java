package dev.quoin.compat.memory;

import static dev.quoin.compat.memory.Connection.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever keys a member accepts it lists, starts on, and deletes at once for watchers. */
@Tag("long")
class KeyLimitTest {
    private static final int PUTS_PER_TXN = 125;

    private static final int LISTED_MAX = 100_000;

    private static final ByteString FROM = bytes("/");
    private static final ByteString END = bytes("0");

    @TempDir
    Path directory;

    /** The first has the memory of a container of 512 MiB. */
    @ParameterizedTest
    @CsvSource({"229m, 85m, 40, false, 1000000", "96m, 48m, 1000, true, 5000"})
    void raisesNospaceBeforeTheHeapIsFullAndGetsOutOfIt(
            String heap, String direct, int keyBytes, boolean leased, int keysMin) throws Exception {
        Map<String, String> memory = Map.of("QUOIN_HEAP", heap, "QUOIN_DIRECT", direct);
        Path data = directory.resolve("data");
        long keys;
        try (Server server = Server.start(Kind.QUOIN, data, memory);
                Client client = new Client(server)) {
            long lease = leased
                    ? client.leases()
                            .leaseGrant(LeaseGrantRequest.newBuilder()
                                    .setTTL(10_000)
                                    .build())
                            .getID()
                    : 0;
            keys = fill(client, keyBytes, lease);
            assertThat(keys).isGreaterThan(keysMin);
            assertThat(server.log()).contains("the replicated state has reached its memory limit");
            if (leased) {
                LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                        .setID(lease)
                        .setKeys(true)
                        .build();
                assertThat((long) client.leases().leaseTimeToLive(request).getKeysCount())
                        .isEqualTo(keys);
            }
            server.kill();
        }
        try (Server server = Server.launch(Kind.QUOIN, data, memory)) {
            awaitLeader(server);
            listAndDelete(server, keys);
            server.print("alarm", "disarm");
            assertThat(server.print("put", "after", "1")).contains("OK");
        }
    }

    /** Waits for as long as the member reports progress: on a busy machine, millions of keys take minutes. */
    private static void awaitLeader(Server server) throws IOException {
        while (!hasLeader(server)) {
            long before = progressReports(server);
            server.await("a leader, or progress", () -> hasLeader(server) || progressReports(server) > before);
        }
    }

    private static boolean hasLeader(Server server) {
        return server.page("/metrics").contains("etcd_server_has_leader 1");
    }

    private static long progressReports(Server server) throws IOException {
        return server.log()
                .lines()
                .filter(line -> line.contains("rebuilding the key index"))
                .count();
    }

    /** Puts keys until that is refused, and returns their number. */
    private static long fill(Client client, int keyBytes, long lease) {
        ByteString value = ByteString.copyFrom(new byte[8]);
        for (long keys = 0; ; keys += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (long i = keys; i < keys + PUTS_PER_TXN; i++) {
                String key = "/" + (1_000_000_000 + i * 7_919_317 % 999_999_937);
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes(key + "x".repeat(keyBytes - key.length())))
                                .setValue(value)
                                .setLease(lease)));
            }
            try {
                client.keyValues().txn(txn.build());
            } catch (StatusRuntimeException e) {
                assertThat(e).hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
                return keys;
            }
        }
    }

    private static void listAndDelete(Server server, long keys) throws InterruptedException {
        try (Connection client = new Connection(server)) {
            RangeResponse listed = client.keyValues()
                    .range(RangeRequest.newBuilder()
                            .setKey(FROM)
                            .setRangeEnd(END)
                            .setKeysOnly(true)
                            .setLimit(LISTED_MAX)
                            .build());
            assertThat(listed.getCount()).isEqualTo(keys);
            assertThat((long) listed.getKvsCount()).isEqualTo(Math.min(keys, LISTED_MAX));

            WatchCreateRequest.Builder all =
                    WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(END);
            Connection.Call<WatchResponse> whole = client.watch(all);
            deleteAll(client, keys);
            WatchResponse events = whole.next();
            assertThat((long) events.getEventsCount()).isEqualTo(keys);
            long revision = events.getHeader().getRevision();
            assertThat(eventsInFragments(client.watch(all.setFragment(true).setStartRevision(revision)), revision))
                    .isEqualTo(keys);
            RangeRequest count = RangeRequest.newBuilder()
                    .setKey(FROM)
                    .setRangeEnd(END)
                    .setCountOnly(true)
                    .setSerializable(true)
                    .build();
            assertThat(client.keyValues().range(count).getCount()).isZero();
            client.keyValues()
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
        }
    }

    private static long eventsInFragments(Connection.Call<WatchResponse> fragments, long revision)
            throws InterruptedException {
        long events = 0;
        WatchResponse fragment;
        do {
            fragment = fragments.next();
            assertThat(fragment.getEventsList()).allMatch(event -> event.getKv().getModRevision() == revision);
            events += fragment.getEventsCount();
        } while (fragment.getFragment());
        return events;
    }

    private static void deleteAll(Connection client, long keys) {
        DeleteRangeRequest all =
                DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(END).build();
        try {
            assertThat(client.keyValues().deleteRange(all).getDeleted()).isEqualTo(keys);
        } catch (StatusRuntimeException e) {
            // Millions of keys take longer than a request may, as in etcd; they are deleted all the same.
            assertThat(e).hasMessage("UNAVAILABLE: etcdserver: request timed out");
        }
    }
}
