package dev.quoin.benchmark;

import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** The rows of stores that are several times larger than Quoin's cache of values, though not than the page cache. */
final class LargeRows {
    private static final long LARGE_KEYS = 30_000;
    private static final long LISTED_KEYS = 10_000;
    private static final long MANY_KEYS = 1_000_000;

    private final Pair pair;
    private final Options options;

    LargeRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void largeValues() throws IOException, InterruptedException {
        long keys = options.unscaled(LARGE_KEYS, 30);
        Requests large = new Requests(Requests.KEYS, keys, 10_000);
        Requests huge = new Requests(2 * Requests.KEYS, options.unscaled(100, 2), 1_000_000);
        try (ServerProcess a = ServerProcess.start(pair.etcd(), options.serverCpus, false);
                ServerProcess b = ServerProcess.start(pair.quoin(), options.serverCpus, false)) {
            for (ServerProcess server : List.of(a, b)) {
                pair.writeKeys(server);
                fill(server, large, 100);
                fill(server, huge, 4);
            }
            pair.compare(
                    List.of(
                            pair.unary("random range of 10 kB", 10, 100, 60_000, large.existing()),
                            pair.unary("list of 100 MB", 1, 1, 8, large.lists(options.unscaled(LISTED_KEYS, 30))),
                            pair.unary("random range of 1 MB", 1, 4, 1_000, huge.existing()),
                            pair.unary("put of 10 kB", 10, 100, 20_000, large.puts()),
                            pair.unary("put of 1 MB", 1, 4, 200, huge.puts())),
                    a,
                    b);
        }
    }

    /** First with a tenth of the keys, to show how the figures grow. */
    void manyKeys() throws IOException, InterruptedException {
        for (long keys : List.of(MANY_KEYS / 10, MANY_KEYS)) {
            Report.heading(String.format(Locale.ROOT, "%,d keys", keys));
            withKeys(new Requests(options.unscaled(keys, 500)));
        }
    }

    private void withKeys(Requests many) throws IOException, InterruptedException {
        try (ServerProcess a = ServerProcess.start(pair.etcd(), options.serverCpus, false);
                ServerProcess b = ServerProcess.start(pair.quoin(), options.serverCpus, false)) {
            Report.total(
                    "seconds to put all keys", new double[] {fill(a, many, 1000)}, new double[] {fill(b, many, 1000)});
            pair.inTurn(1, List.of("peak RSS in MiB", "MiB on disk"), subject -> {
                ServerProcess server = pair.choose(subject, a, b);
                server.settledCpuSeconds();
                return new double[] {server.mebibytes("VmHWM"), server.diskMebibytes()};
            });
            pair.compare(
                    List.of(
                            pair.unary("random range", 100, 1000, 150_000, many.existing()),
                            pair.unary("list in pages of 500 keys", 1, 1, 400, many.pages(500)),
                            pair.unary("put", 100, 1000, 100_000, many.puts())),
                    a,
                    b);
            pair.inTurn(
                    options.rounds,
                    List.of("seconds of a defragmentation", "ms of the longest put during a defragmentation"),
                    subject -> defragment(pair.choose(subject, a, b), many));
            pair.inTurn(options.rounds, List.of("seconds from SIGKILL to the first put"), subject ->
                    new double[] {StartRows.secondsToFirstPut(pair.choose(subject, a, b))});
        }
    }

    private double fill(ServerProcess server, Requests keys, int clients) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, options.width(Math.max(1, clients / 10)))) {
            return new Load(to.channels(), options.width(clients), keys.sequentialPuts()).run(keys.keys());
        }
    }

    /** Seconds that it takes, and the longest put of one client that writes meanwhile. */
    private static double[] defragment(ServerProcess server, Requests keys) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, 1)) {
            Load writer = new Load(to.channels(), 1, keys.puts());
            long begun = System.nanoTime();
            Future<?> done = MaintenanceGrpc.newFutureStub(to.channels().get(0))
                    .defragment(DefragmentRequest.getDefaultInstance());
            do {
                writer.run(1);
                Thread.sleep(5);
            } while (!done.isDone());
            double seconds = (System.nanoTime() - begun) / 1e9;
            done.get();
            return new double[] {seconds, writer.latencies().getMaxValue() / 1e6};
        } catch (ExecutionException e) {
            throw new IOException("the defragmentation failed", e.getCause());
        }
    }
}
