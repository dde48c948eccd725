package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Changes to the leader of three members under writes, each beside the nearest thing that etcd has. */
final class SwapRows {
    private static final long KEYS = 100_000;

    /** A protocol, two of the apply path, and two whose update closes the ports. */
    private static final List<String> BUNDLES = List.of("v3", "mvcc", "wal", "endpoint", "api");

    /** Ends at the engine that it begins with. */
    private static final List<String> ENGINES = List.of("mvstore", "memory", "xodus");

    private final Pair pair;
    private final Options options;

    @FunctionalInterface
    interface Change {
        void to(ServerProcess leader) throws IOException;
    }

    SwapRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        try (ClusterProcesses etcd = ClusterProcesses.start(pair.etcd(), options.serverCpus, false);
                ClusterProcesses quoin = ClusterProcesses.start(pair.quoin(), options.serverCpus, false)) {
            fill(etcd, options);
            fill(quoin, options);
            for (String bundle : BUNDLES) {
                pair.inTurn(
                        options.rounds,
                        names("an update of " + bundle + " (etcd: a restart)"),
                        subject -> subject.equals(pair.etcd())
                                ? measure(etcd, SwapRows::restart)
                                : measure(quoin, leader -> update(leader, bundle)));
            }
            for (String engine : ENGINES) {
                pair.inTurn(
                        1,
                        names("a switch to " + engine + " (etcd: a defragmentation)"),
                        subject -> subject.equals(pair.etcd())
                                ? measure(etcd, SwapRows::defragment)
                                : measure(quoin, leader -> leader.server().quoin("backend", "switch", engine)));
            }
        }
    }

    static void fill(ClusterProcesses cluster, Options options) throws IOException, InterruptedException {
        try (Connections to = new Connections(cluster.members(), options.width(30))) {
            Requests keys = new Requests(Requests.KEYS);
            cluster.run(new Load(to.channels(), options.width(300), keys.sequentialPuts()), options.scaled(KEYS));
        }
    }

    static List<String> names(String change) {
        return List.of("seconds of " + change, "ms without a write during " + change);
    }

    static double[] measure(ClusterProcesses cluster, Change change) throws IOException {
        ServerProcess leader = cluster.leader();
        double[] figures = new double[2];
        try (WritePause pause = new WritePause(cluster)) {
            figures[1] = pause.millisDuring(() -> {
                long begun = System.nanoTime();
                change.to(leader);
                leader.server().awaitHealthy();
                figures[0] = (System.nanoTime() - begun) / 1e9;
            });
        }
        return figures;
    }

    static void restart(ServerProcess member) throws IOException {
        member.server().stop();
        member.launch();
        member.awaitReady();
    }

    private static void defragment(ServerProcess member) throws IOException {
        try (Connections to = new Connections(member, 1)) {
            MaintenanceGrpc.newBlockingStub(to.channels().get(0)).defragment(DefragmentRequest.getDefaultInstance());
        }
    }

    /** Replaces a bundle by the distribution's own jar. */
    private static void update(ServerProcess member, String bundle) throws IOException {
        member.server().quoin("bundle", "update", bundle, jarOf(bundle).toString());
    }

    static Path jarOf(String bundle) throws IOException {
        try (Stream<Path> files = Files.walk(Distribution.HOME.resolve("system/dev/quoin/" + bundle))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
