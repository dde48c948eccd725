package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** One user's latency beside another who floods. Quoin limits the flooder; etcd takes the same key and ignores it. */
final class LimitRows {
    private static final List<String> NAMES = List.of(
            "one user alone: p99 of a put in ms",
            "beside a flood of 200 clients that pause for 20 ms: p99 in ms",
            "beside a flood of 200 clients that never pause: p99 in ms");
    private static final String LIMIT = "{\"requestsPerSecond\":100}";
    private static final int FLOOD_CLIENTS = 200;

    /** So many clients with this pause send 10,000 requests a second, less while answers are slow. */
    private static final long PAUSE_MILLIS = 20;

    /** Beside a flood that is not limited, each put waits for 200 others, and a whole row would take minutes. */
    private static final int ROW_SECONDS_MAX = 15;

    private final Pair pair;
    private final Options options;
    private final Requests requests = new Requests(Requests.KEYS);

    LimitRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        pair.inTurn(options.rounds, NAMES, this::measure);
    }

    private double[] measure(Subject subject) throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(subject, options.serverCpus, false);
                Connections admin = new Connections(server, 1)) {
            ManagedChannel channel = admin.channels().get(0);
            KVGrpc.newBlockingStub(channel)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("_quoin/filters/limits/users/user"))
                            .setValue(ByteString.copyFromUtf8(LIMIT))
                            .build());
            AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
            auth.roleAdd(
                    AuthRoleAddRequest.newBuilder().setName("quoin-filters").build());
            AuthOperation.addUsers(auth);
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            try (Connections quiet = new Connections(List.of(server), 1, List.of(AuthOperation.token(auth, "root")));
                    Connections flood =
                            new Connections(List.of(server), 1, List.of(AuthOperation.token(auth, "user")))) {
                // Both paths are compiled before anything is measured.
                new Load(quiet.channels(), options.width(100), requests.puts()).run(options.scaled(100_000));
                beside(quiet, flood, Runnable::run);
                p99(quiet);
                Executor paced = CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
                return new double[] {p99(quiet), beside(quiet, flood, paced), beside(quiet, flood, Runnable::run)};
            }
        }
    }

    private double p99(Connections quiet) throws InterruptedException {
        Load load = new Load(quiet.channels(), 1, requests.puts());
        long count = 0;
        double seconds = 0;
        long batch = options.scaled(100);
        for (; count < options.scaled(3_000) && seconds < ROW_SECONDS_MAX; count += batch) {
            seconds += load.run(batch);
        }
        return Figures.of(count, seconds, 0, load.latencies()).p99Millis();
    }

    private double beside(Connections quiet, Connections flood, Executor next) throws InterruptedException {
        int clients = options.width(FLOOD_CLIENTS);
        AtomicBoolean finished = new AtomicBoolean();
        CountDownLatch ended = new CountDownLatch(clients);
        for (int i = 0; i < clients; i++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("flood/" + i))
                    .build();
            send(flood.channels().get(0), put, next, finished, ended);
        }
        try {
            return p99(quiet);
        } finally {
            finished.set(true);
            ended.await(1, TimeUnit.MINUTES);
        }
    }

    /** Sends again after each answer, whatever it is. */
    private static void send(
            ManagedChannel channel, PutRequest put, Executor next, AtomicBoolean finished, CountDownLatch ended) {
        if (finished.get()) {
            ended.countDown();
        } else {
            KVGrpc.newFutureStub(channel).put(put).addListener(() -> send(channel, put, next, finished, ended), next);
        }
    }
}
