package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of three members with mutual TLS, which share both processors with the driver. Each round has new clusters. */
final class ProductionRows {
    private static final String READY = "seconds to ready";
    private static final String FIRST_LONE = "one client: ms for a put, the first 3,000";
    private static final String CALLS = "one client: reads and writes for a put, all members";
    private static final String SWITCHES = "one client: thread switches for a put, all members";
    private static final String LATER_LONE = "one client: ms for a put, after 20,000";
    private static final String FIRST_MANY = "300 clients: puts a second, the first 10,000";
    private static final String WARM = "300 clients, warm: puts a second";
    private static final String WARM_P99 = "300 clients, warm: p99 in ms";
    private static final String TXNS = "300 clients: transactions of 4 kB a second";
    private static final String LARGE = "30 clients: puts of 100 kB a second";
    private static final String RESIDENT = "resident MiB of a member after these loads";
    private static final String RESTED = "resident MiB of a member 90 s later";
    private static final int CLIENTS = 300;

    private final Pair pair;
    private final Options options;
    private final Requests requests = new Requests(Requests.KEYS);

    ProductionRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        if (!options.smoke) {
            warmUpDriver();
        }
        List<String> lone = upToLastWanted(READY, FIRST_LONE, CALLS, SWITCHES, LATER_LONE);
        pair.inTurn(options.rounds, lone, subject -> oneClient(subject, lone.contains(LATER_LONE)));
        List<String> many = upToLastWanted(FIRST_MANY, WARM, WARM_P99, TXNS, LARGE, RESIDENT, RESTED);
        pair.inTurn(options.rounds, many, subject -> manyClients(subject, many));
        kubernetes(System.getenv("KUBE_APISERVER"));
    }

    /** A row depends on the load of those before it. */
    private List<String> upToLastWanted(String... names) {
        int count = names.length;
        while (count > 0 && !options.wants(names[count - 1])) {
            count--;
        }
        return List.of(names).subList(0, count);
    }

    /** So that the driver's own compilation is in no figure. */
    void warmUpDriver() throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, true);
                Connections to = new Connections(server, 3)) {
            new Load(to.channels(), CLIENTS, requests.puts()).run(60_000);
        }
    }

    double[] oneClient(Subject subject, boolean later) throws IOException, InterruptedException {
        try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true)) {
            double ready = cluster.members().get(0).secondsSinceLaunch();
            try (Connections to = new Connections(cluster.leader(), 1)) {
                Load load = new Load(to.channels(), 1, requests.puts());
                long puts = options.scaled(3_000);
                double calls = cluster.sum(ServerProcess::readsAndWrites);
                double switches = cluster.sum(ServerProcess::threadSwitches);
                double first = cluster.run(load, puts);
                calls = cluster.sum(ServerProcess::readsAndWrites) - calls;
                switches = cluster.sum(ServerProcess::threadSwitches) - switches;
                double last = 0;
                if (later) {
                    cluster.run(load, options.scaled(17_000));
                    last = cluster.run(load, puts);
                }
                return new double[] {ready, first * 1e3 / puts, calls / puts, switches / puts, last * 1e3 / puts};
            }
        }
    }

    double[] manyClients(Subject subject, List<String> names) throws IOException, InterruptedException {
        Map<String, Double> figures = new HashMap<>();
        try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true);
                Connections to = new Connections(cluster.members(), options.width(30))) {
            figures.put(
                    FIRST_MANY,
                    measure(cluster, to, CLIENTS, requests.puts(), 10_000).perSecond());
            if (names.contains(WARM)) {
                measure(cluster, to, CLIENTS, requests.puts(), 200_000);
                Figures warm = measure(cluster, to, CLIENTS, requests.puts(), 50_000);
                figures.put(WARM, warm.perSecond());
                figures.put(WARM_P99, warm.p99Millis());
            }
            if (names.contains(TXNS)) {
                figures.put(
                        TXNS,
                        measure(cluster, to, CLIENTS, new Requests(0, 10_000, 4_000).txns(), 20_000)
                                .perSecond());
                figures.put(
                        LARGE,
                        measure(cluster, to, 30, new Requests(0, 1_000, 100_000).puts(), 2_000)
                                .perSecond());
                figures.put(RESIDENT, resident(cluster));
            }
            if (names.contains(RESTED)) {
                Await.millis(options.unscaled(90_000, 0));
                figures.put(RESTED, resident(cluster));
            }
        }
        return names.stream()
                .mapToDouble(name -> Objects.requireNonNull(figures.get(name)))
                .toArray();
    }

    private Figures measure(
            ClusterProcesses cluster, Connections to, int clients, Load.RequestSource source, long count)
            throws IOException, InterruptedException {
        Load load = new Load(to.channels(), options.width(clients), source);
        long scaled = options.scaled(count);
        return Figures.of(scaled, cluster.run(load, scaled), 0, load.latencies());
    }

    private static double resident(ClusterProcesses cluster) throws IOException {
        return cluster.sum(member -> member.mebibytes("VmRSS")) / ClusterProcesses.MEMBERS;
    }

    private void kubernetes(@Nullable String program) throws IOException, InterruptedException {
        if (program == null) {
            return;
        }
        List<String> names = Stream.of("create", "update", "list")
                .map(verb -> "kube-apiserver: seconds to " + verb + " 10,000 objects")
                .toList();
        int objects = (int) options.scaled(10_000);
        pair.inTurn(options.rounds, names, subject -> {
            try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true);
                    ApiServer server = ApiServer.start(program, cluster.members())) {
                return new double[] {
                    server.secondsToWrite("POST", objects),
                    server.secondsToWrite("PUT", objects),
                    server.secondsToList(objects)
                };
            }
        });
    }
}
