package dev.quoin.benchmark;

import dev.quoin.benchmark.Driver.Writes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of three members with mutual TLS, which share both processors with the driver. The clients use all members, unless a row
 * names one. The driver is etcd's load tool if {@code LOAD_TOOL} names it, except in the row for Java clients.
 */
final class ProductionRows {
    static final String LONE_PUT = "one client: median ms for a put at the leader";
    static final int CLIENTS = 300;

    private static final long KEYS = 200_000;
    static final Writes PUTS = new Writes(KEYS, Requests.VALUE_BYTES, false);

    /** With 30, the send buffer of etcd's leader can overflow on a slow machine, and puts then time out. */
    private static final int LARGE_PUT_CLIENTS = 8;

    private final Pair pair;
    private final Options options;

    ProductionRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        try (Pair.Both<ClusterProcesses> clusters =
                pair.both(subject -> ClusterProcesses.start(subject, Options.BOTH_CPUS, true))) {
            rows(clusters, List.of(LONE_PUT), cluster -> new double[] {lonePut(cluster, cluster.leader())});
            rows(clusters, List.of("one client: median ms for a put through a follower"), cluster ->
                    new double[] {lonePut(cluster, cluster.follower())});
            rows(clusters, List.of("300 Java clients: puts a second"), cluster ->
                    new double[] {perSecond(Driver.java(cluster), cluster, CLIENTS, PUTS, 50_000)});
            rows(clusters, List.of("300 clients: transactions of 4 kB a second"), cluster -> new double[] {
                perSecond(driver(options, cluster), cluster, CLIENTS, new Writes(10_000, 4_000, true), 20_000)
            });
            rows(
                    clusters,
                    List.of(
                            "8 clients: puts of 100 kB a second",
                            "resident MiB of a member after these puts",
                            "seconds until a new member has caught up with these puts"),
                    this::largePuts);
            kubernetes(clusters, System.getenv("KUBE_APISERVER"));
        }
    }

    private void rows(
            Pair.Both<ClusterProcesses> clusters, List<String> names, Pair.Use<ClusterProcesses, double[]> load)
            throws IOException, InterruptedException {
        pair.inTurn(options.productionRounds, names, subject -> clusters.use(subject, load));
    }

    static Driver driver(Options options, ClusterProcesses cluster) {
        return options.loadTool == null ? Driver.java(cluster) : new LoadTool(options.loadTool);
    }

    private double lonePut(ClusterProcesses cluster, ServerProcess member) throws IOException, InterruptedException {
        return driver(options, cluster)
                .send(List.of(member), 1, PUTS, options.scaled(2_000))
                .p50Millis();
    }

    private double[] largePuts(ClusterProcesses cluster) throws IOException, InterruptedException {
        return new double[] {
            perSecond(driver(options, cluster), cluster, LARGE_PUT_CLIENTS, new Writes(1_000, 100_000, false), 2_000),
            cluster.sum(member -> member.mebibytes("VmRSS")) / ClusterProcesses.MEMBERS,
            cluster.addAndCatchUp()
        };
    }

    private double perSecond(Driver driver, ClusterProcesses cluster, int clients, Writes writes, long count)
            throws IOException, InterruptedException {
        return driver.send(cluster.members(), options.width(clients), writes, options.requests(count))
                .perSecond();
    }

    private void kubernetes(Pair.Both<ClusterProcesses> clusters, @Nullable String program)
            throws IOException, InterruptedException {
        if (program == null) {
            return;
        }
        rows(clusters, List.of("kube-apiserver: objects created a second"), cluster -> {
            try (ApiServer server = ApiServer.start(program, cluster.members())) {
                return new double[] {server.creationsPerSecond((int) options.scaled(10_000))};
            }
        });
        rows(clusters, List.of("kube-apiserver: requests a second of Kubernetes' mix"), cluster -> {
            try (ApiServer server = ApiServer.start(program, cluster.members())) {
                return new double[] {new KubernetesMix(server).requestsPerSecond((int) options.scaled(1_000))};
            }
        });
    }
}
