package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/** The rows of three members of each. CPU is that of all three. */
final class ClusterRows {

    private static final String LEADER_LOSS = "ms without a successful put after the leader's SIGKILL";

    private final Pair pair;
    private final Options options;
    private final Requests requests = new Requests(Requests.KEYS);

    /** One row; to all members, or to the leader alone. */
    private record Row(
            String name, boolean toAll, int connections, int clients, long count, Load.RequestSource source) {}

    ClusterRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        if (options.wants(LEADER_LOSS)) {
            try (ClusterProcesses a = start(pair.etcd());
                    ClusterProcesses b = start(pair.quoin())) {
                pair.inTurn(options.leaderKills, List.of(LEADER_LOSS), subject ->
                        new double[] {killLeader(pair.choose(subject, a, b))});
            }
        }
        try (Pair.Both<ClusterProcesses> clusters = pair.both(this::startWithKeys)) {
            for (Row row : all()) {
                if (options.wants(row.name())) {
                    Report.row(pair.compare(
                            row.name(), subject -> clusters.use(subject, cluster -> measure(row, cluster))));
                }
            }
        }
    }

    private ClusterProcesses start(Subject subject) throws IOException {
        return ClusterProcesses.start(subject, options.serverCpus, false);
    }

    private ClusterProcesses startWithKeys(Subject subject) throws IOException, InterruptedException {
        ClusterProcesses cluster = start(subject);
        pair.writeKeys(cluster.leader());
        return cluster;
    }

    /** Returns the milliseconds without a write, once the killed member is back. */
    private static double killLeader(ClusterProcesses cluster) throws IOException {
        ServerProcess leader = cluster.leader();
        double millis;
        try (WritePause pause = new WritePause(cluster)) {
            millis = pause.millisDuring(leader::kill);
        }
        leader.launch();
        leader.awaitReady();
        return millis;
    }

    private List<Row> all() {
        return List.of(
                new Row("put to the leader 100/1000", false, 100, 1_000, options.requests(60_000), requests.puts()),
                new Row("put to all members 100/1000", true, 99, 999, options.requests(60_000), requests.puts()),
                new Row("put to the leader 1/1", false, 1, 1, options.requests(5_000), requests.puts()),
                new Row(
                        "linearizable range of all members 100/1000",
                        true,
                        99,
                        999,
                        options.requests(100_000),
                        requests.ranges(false)));
    }

    private Figures measure(Row row, ClusterProcesses cluster) throws IOException, InterruptedException {
        List<ServerProcess> members = row.toAll() ? cluster.members() : List.of(cluster.leader());
        try (Connections to = new Connections(members, options.width(row.connections()))) {
            cluster.run(
                    new Load(to.channels(), options.width(row.clients()), row.source()),
                    Math.min(row.count(), row.clients()));
            Load load = new Load(to.channels(), options.width(row.clients()), row.source());
            double cpuBefore = cluster.cpuSeconds();
            double seconds = cluster.run(load, row.count());
            return Figures.of(row.count(), seconds, cluster.cpuSeconds() - cpuBefore, load.latencies());
        }
    }
}
