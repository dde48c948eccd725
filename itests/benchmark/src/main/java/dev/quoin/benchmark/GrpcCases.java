package dev.quoin.benchmark;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.benchmark.WideRows.Case;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The loads of {@code --wide} for the v3 API. They come from etcd's load tool wherever it has the load. */
final class GrpcCases {
    private static final int CLIENTS = 300;
    private static final int CONNECTIONS = 30;
    private static final int BYTES = Requests.VALUE_BYTES;
    private static final int PUTS_PER_TXN = 100;
    private static final String OBJECTS = "/registry/objects/";

    private final Options options;

    GrpcCases(Options options) {
        this.options = options;
    }

    List<Case> all() {
        List<Case> all = new ArrayList<>();
        if (options.loadTool != null) {
            all.addAll(keys());
            all.addAll(transactionsAndLeases());
            all.addAll(watches());
        }
        all.addAll(byOwnDriver());
        return all;
    }

    private List<Case> keys() {
        String put = "put --key-space-size=100000 --val-size=";
        return List.of(
                new Case("gRPC: put", BYTES, "bytes", (to, size) -> tool(to, put + size, CLIENTS, 10_000)),
                new Case("gRPC: get", BYTES, "bytes", (to, size) -> get(to, 1, size, "", CLIENTS, 12_000)),
                new Case("gRPC: put by one client", BYTES, "bytes", (to, size) -> tool(to, put + size, 1, 1_000)),
                new Case(
                        "gRPC: serializable get",
                        BYTES,
                        "bytes",
                        (to, size) -> get(to, 1, size, " --consistency=s", CLIENTS, 12_000)),
                new Case("gRPC: get by one client", BYTES, "bytes", (to, size) -> get(to, 1, size, "", 1, 2_500)),
                new Case(
                        "gRPC: list", 100, "keys", (to, size) -> get(to, size, BYTES, " --prefix", 10, 400_000 / size)),
                new Case(
                        "gRPC: page of 100 keys",
                        1_000,
                        "keys in the range",
                        (to, size) -> get(to, size, BYTES, " --prefix --limit=100", 10, 1_500)),
                new Case(
                        "gRPC: count",
                        1_000,
                        "keys",
                        (to, size) -> get(to, size, BYTES, " --prefix --count-only", 10, 3_000)));
    }

    private List<Case> transactionsAndLeases() {
        return List.of(
                new Case(
                        "gRPC: transaction",
                        2,
                        "puts",
                        (to, size) -> tool(
                                to,
                                "txn-put --key-space-size=100000 --val-size=256 --txn-ops=" + size,
                                CLIENTS,
                                80_000 / (size + 8))),
                new Case(
                        "gRPC: STM",
                        1,
                        "keys",
                        (to, size) -> tool(
                                to,
                                "stm --keys=100000 --txn-wr-percent=100 --keys-per-txn=" + size,
                                CLIENTS,
                                12_000 / (size + 1))),
                new Case("gRPC: lock", 3, "clients", (to, size) -> tool(to, "stm --stm-locker=lock-rpc", size, 200)),
                new Case(
                        "gRPC: lease renewal", 30, "clients", (to, size) -> tool(to, "lease-keepalive", size, 12_000)));
    }

    private List<Case> watches() {
        return List.of(
                new Case(
                        "gRPC: watchers of one key, on 10 streams",
                        100,
                        "watchers",
                        (to, size) -> events(to, 10, size / 10, 1, 400_000 / size)),
                new Case(
                        "gRPC: watchers of one key, each on its stream",
                        20,
                        "watchers",
                        (to, size) -> events(to, size, 1, 1, 800_000 / (size + 200) / 4)),
                new Case(
                        "gRPC: watchers, each of its own key",
                        100,
                        "watchers",
                        (to, size) -> events(to, 10, size / 10, size, 5_000)),
                new Case("gRPC: new watchers", 2_000, "watchers", (to, size) -> {
                    int each = options.width(size / 100);
                    return loadTool().send(to, watch(100, each, size, 1), "Watch creation summary", 100L * each);
                }));
    }

    private List<Case> byOwnDriver() {
        Load.RequestSource grants = grants();
        return List.of(
                new Case("gRPC: lease grant", 30, "clients", (to, size) -> unary(to, size, 8_000, grants)),
                new Case("gRPC: deletion of a range", 100, "keys", this::deletions),
                new Case("gRPC: old events", 5_000, "events", this::oldEvents),
                new Case(
                        "gRPC: put as a user",
                        BYTES,
                        "bytes",
                        (to, size) -> new AuthOperation(
                                        "",
                                        options.width(CONNECTIONS),
                                        options.width(CLIENTS),
                                        requests(15_000),
                                        new Requests(0, Requests.KEYS, size).puts(),
                                        null)
                                .run(to)),
                new Case("gRPC: login", 1, "clients", this::logins));
    }

    static Load.RequestSource grants() {
        return repeated(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(86_400).build());
    }

    private static Load.RequestSource repeated(MethodDescriptor<?, ?> method, MessageLite message) {
        Load.Request request = new Load.Request(Connections.counted(method), message.toByteArray(), 0);
        return _ -> request;
    }

    /** The counts of the cases are a new server's, and take about a second. An older server gets enough to be beyond the noise. */
    private long requests(long count) {
        return options.requests(options.age == Age.NEW ? count : 3 * count);
    }

    private LoadTool loadTool() {
        return new LoadTool(requireNonNull(options.loadTool));
    }

    private Figures tool(ServerProcess server, String load, int clients, long count) throws IOException {
        long total = requests(count);
        return loadTool().send(server, load + clients(clients) + " --total=" + total, "Summary", total);
    }

    private String clients(int clients) {
        return " --clients=" + options.width(clients) + " --conns=" + options.width(Math.min(clients, CONNECTIONS));
    }

    private Figures get(ServerProcess server, int keys, int bytes, String flags, int clients, long count)
            throws IOException {
        String prefix = "read/" + keys + "/" + bytes + "/";
        try (Connections to = new Connections(server, 1)) {
            var stub = KVGrpc.newBlockingStub(to.channels().getFirst());
            if (stub.range(Keys.rangeOfPrefix(Keys.of(prefix))
                                    .setCountOnly(true)
                                    .build())
                            .getCount()
                    == 0) {
                fill(to, prefix, keys, bytes);
            }
        }
        return tool(server, "range " + prefix + (keys == 1 ? "0" : "") + flags, clients, count);
    }

    /** Writes keys that end in the numbers from 0 on, and returns the revision of the first and of the last. */
    private static long[] fill(Connections to, String prefix, int keys, int bytes) {
        ByteString value = ByteString.copyFrom(new byte[bytes]);
        long[] revisions = new long[2];
        for (int first = 0; first < keys; first += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < Math.min(keys, first + PUTS_PER_TXN); i++) {
                txn.addSuccessBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(Keys.of(prefix + i))
                                .setValue(value));
            }
            revisions[1] = KVGrpc.newBlockingStub(to.channels().getFirst())
                    .txn(txn.build())
                    .getHeader()
                    .getRevision();
            revisions[0] = first == 0 ? revisions[1] : revisions[0];
        }
        return revisions;
    }

    private Figures events(ServerProcess server, int streams, int each, int keys, long puts) throws IOException {
        long total = requests(puts);
        return loadTool()
                .send(
                        server,
                        watch(streams, each, keys, total),
                        "Watch events received summary",
                        total * streams * each / keys);
    }

    private String watch(int streams, int each, int keys, long puts) {
        return "watch --sequential-keys --streams=" + streams + " --watch-per-stream=" + each + " --watched-key-total="
                + keys + " --key-space-size=" + keys + " --put-total=" + puts + clients(10);
    }

    private Figures unary(ServerProcess server, int clients, long count, Load.RequestSource source)
            throws IOException, InterruptedException {
        return new UnaryOperation(
                        "",
                        options.width(Math.min(clients, CONNECTIONS)),
                        options.width(clients),
                        requests(count),
                        source,
                        !options.smoke)
                .run(server);
    }

    private Figures deletions(ServerProcess server, int keys) throws IOException {
        long ranges = requests(40_000 / keys);
        try (Connections to = new Connections(server, 1)) {
            for (long range = 0; range < ranges; range++) {
                fill(to, "deleted/" + range + "/", keys, 8);
            }
            double cpuBefore = server.settledCpuSeconds();
            long begun = System.nanoTime();
            for (long range = 0; range < ranges; range++) {
                ByteString prefix = Keys.of("deleted/" + range + "/");
                KVGrpc.newBlockingStub(to.channels().getFirst())
                        .deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(prefix)
                                .setRangeEnd(Keys.prefixEnd(prefix))
                                .build());
            }
            double seconds = (System.nanoTime() - begun) / 1e9;
            return Figures.of(ranges, seconds, server.settledCpuSeconds() - cpuBefore);
        }
    }

    private Figures oldEvents(ServerProcess server, int events) throws IOException {
        try (Connections to = new Connections(server, 1)) {
            long[] revisions = fill(to, OBJECTS, (int) options.scaled(events), BYTES);
            double cpuBefore = server.settledCpuSeconds();
            long begun = System.nanoTime();
            try (StoreWatch watch = new StoreWatch(to.channels().getFirst(), revisions[0])) {
                watch.await(revisions[1]);
            }
            double seconds = (System.nanoTime() - begun) / 1e9;
            return Figures.of(events, seconds, server.settledCpuSeconds() - cpuBefore);
        }
    }

    private Figures logins(ServerProcess server, int clients) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, 1)) {
            AuthGrpc.AuthBlockingStub auth =
                    AuthGrpc.newBlockingStub(to.channels().getFirst());
            AuthOperation.addUsers(auth);
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            var login = AuthenticateRequest.newBuilder()
                    .setName("user")
                    .setPassword(AuthOperation.PASSWORD)
                    .build();
            Figures figures = unary(server, clients, 10, repeated(AuthGrpc.getAuthenticateMethod(), login));
            auth.withInterceptors(AuthOperation.token(auth, "root"))
                    .authDisable(AuthDisableRequest.getDefaultInstance());
            return figures;
        }
    }
}
