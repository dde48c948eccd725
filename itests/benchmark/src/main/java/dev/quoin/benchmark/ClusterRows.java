package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/** The rows of three members of each. CPU is that of all three. */
final class ClusterRows {

    private static final long WARM_UP = 400_000;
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
        List<Row> chosen =
                all().stream().filter(row -> options.wants(row.name())).toList();
        try (ClusterProcesses a = ClusterProcesses.start(pair.etcd(), options.serverCpus, false);
                ClusterProcesses b = ClusterProcesses.start(pair.quoin(), options.serverCpus, false)) {
            // First, with little data, so that a member that was killed is soon back.
            pair.inTurn(options.leaderKills, List.of(LEADER_LOSS), subject ->
                    new double[] {killLeader(pair.choose(subject, a, b))});
            if (!chosen.isEmpty()) {
                warmUp(a, options.unscaled(pair.coldBaseline() ? WARM_UP : WARM_UP / 20, 40));
                warmUp(b, options.unscaled(WARM_UP, 40));
            }
            for (Row row : chosen) {
                compare(row, a, b);
            }
        }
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
                new Row("put to the leader 100/1000", false, 100, 1_000, options.scaled(60_000), requests.puts()),
                new Row("put to all members 100/1000", true, 99, 999, options.scaled(60_000), requests.puts()),
                new Row("put to the leader 1/1", false, 1, 1, options.scaled(5_000), requests.puts()),
                new Row(
                        "linearizable range of all members 100/1000",
                        true,
                        99,
                        999,
                        options.scaled(100_000),
                        requests.ranges(false)));
    }

    /**
     * Only a JVM needs much of it. Few clients first: a thousand at once would keep three cold members on one processor from
     * hearing one another.
     */
    private void warmUp(ClusterProcesses cluster, long count) throws IOException, InterruptedException {
        try (Connections to = new Connections(cluster.members(), options.width(99))) {
            for (Load.RequestSource source : List.of(requests.puts(), requests.ranges(false))) {
                cluster.run(new Load(to.channels(), options.width(30), source), count / 20);
                cluster.run(new Load(to.channels(), options.width(999), source), count / 2);
            }
        }
    }

    private void compare(Row row, ClusterProcesses a, ClusterProcesses b) throws IOException, InterruptedException {
        Comparison comparison = new Comparison(row.name());
        // Not counted: each kind of load takes paths of its own, which a JVM has to learn.
        measure(row, b);
        if (pair.coldBaseline()) {
            measure(row, a);
        }
        for (int round = 0; round < options.rounds; round++) {
            comparison.add(measure(row, a), measure(row, b));
        }
        Report.row(comparison);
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
