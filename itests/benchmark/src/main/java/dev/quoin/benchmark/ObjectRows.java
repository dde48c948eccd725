package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/** Writes values of the sizes that Kubernetes objects have to three members with mutual TLS, through all of them. */
final class ObjectRows {
    private static final List<String> NAMES = List.of(
            "300 clients: transactions of 4 kB a second",
            "CPU ms of all members for one of these transactions",
            "8 clients: puts of 100 kB a second",
            "CPU ms of all members for one of these puts");

    private ObjectRows() {}

    static void run(Pair pair) throws IOException, InterruptedException {
        pair.inTurn(pair.options().rounds, NAMES, subject -> measure(pair.options(), subject));
    }

    private static double[] measure(Options options, Subject subject) throws IOException, InterruptedException {
        try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true);
                Connections to = new Connections(cluster.members(), options.width(30))) {
            int clients = options.width(300);
            Cost transactions = Cost.of(
                    cluster,
                    new Load(to.channels(), clients, new Requests(0, 10_000, 4_000).txns()),
                    options.requests(20_000));
            Cost puts = Cost.of(
                    cluster,
                    new Load(to.channels(), options.width(8), new Requests(0, 1_000, 100_000).puts()),
                    options.scaled(2_000));
            return new double[] {transactions.perSecond, transactions.cpuMillis, puts.perSecond, puts.cpuMillis};
        }
    }

    private record Cost(double perSecond, double cpuMillis) {
        static Cost of(ClusterProcesses cluster, Load load, long requests) throws IOException, InterruptedException {
            double cpuBefore = cluster.cpuSeconds();
            double seconds = cluster.run(load, requests);
            return new Cost(requests / seconds, (cluster.cpuSeconds() - cpuBefore) * 1e3 / requests);
        }
    }
}
