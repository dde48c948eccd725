package dev.quoin.benchmark;

import dev.quoin.benchmark.Driver.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of three members with mutual TLS, which share both processors with the driver. In each round a new cluster of each
 * subject takes the loads in the order of {@link #NAMES}, with clients on all members. The driver is etcd's load tool if
 * {@code LOAD_TOOL} names it, except in the row for Java clients.
 */
final class ProductionRows {
    static final String FIRST_PUTS = "300 clients: puts a second, the first 10,000";
    static final String ALL_PUTS = "300 clients: puts a second, the whole million";
    static final String LONE_PUT = "one client: median ms for a put at the leader";
    static final String LAST_LATENCY = "300 clients: p99 in ms, the last 100,000 puts";

    private static final List<String> NAMES = List.of(
            "three members: seconds to ready",
            FIRST_PUTS,
            "300 clients: puts a second, the last 100,000",
            ALL_PUTS,
            LAST_LATENCY,
            "one client: median ms for a put through a follower",
            LONE_PUT,
            "seconds until a new member has caught up",
            "300 Java clients: puts a second",
            "300 clients: transactions of 4 kB a second",
            "8 clients: puts of 100 kB a second",
            "resident MiB of a member after these loads");

    /** The first million puts, in thousands. Each interval is one run of the driver and one point of the chart. */
    private static final List<Integer> INTERVALS =
            List.of(10, 10, 20, 30, 30, 50, 50, 100, 100, 100, 100, 100, 100, 100, 100);

    private static final int CLIENTS = 300;
    private static final long KEYS = 200_000;
    private static final Writes PUTS = new Writes(KEYS, Requests.VALUE_BYTES, false);

    /** With 30, the send buffer of etcd's leader can overflow on a slow machine, and puts then time out. */
    private static final int LARGE_PUT_CLIENTS = 8;

    private final Pair pair;
    private final Options options;
    private final Chart chart = new Chart();

    ProductionRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        int count = NAMES.size();
        // A row depends on the loads of those before it.
        while (count > 0 && !options.wants(NAMES.get(count - 1))) {
            count--;
        }
        int rows = count;
        if (!options.smoke) {
            warmUpDriver();
        }
        pair.inTurn(options.productionRounds, List.of("one client: median ms of the first 600 puts"), subject -> {
            try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true)) {
                return new double[] {
                    driver(cluster)
                            .send(cluster.members(), 1, PUTS, options.scaled(600))
                            .p50Millis()
                };
            }
        });
        pair.inTurn(options.productionRounds, NAMES.subList(0, rows), subject -> {
            try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true)) {
                return new Round(subject, cluster).figures(rows);
            }
        });
        if (options.chart != null && rows > 1) {
            Files.writeString(options.chart, chart.svg(pair.version()));
        }
        kubernetes(System.getenv("KUBE_APISERVER"));
    }

    private Driver driver(ClusterProcesses cluster) {
        return options.loadTool == null ? Driver.java(cluster) : new LoadTool(options.loadTool);
    }

    /** So that the Java driver's own compilation, of handshakes too, is in no figure. */
    private void warmUpDriver() throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, true)) {
            for (int i = 0; i < 10; i++) {
                try (Connections to = new Connections(server, 30)) {
                    new Load(to.channels(), CLIENTS, new Requests(KEYS).puts()).run(15_000);
                }
            }
        }
    }

    /** Measures some of the rows. */
    @FunctionalInterface
    private interface Step {
        List<Double> run() throws IOException, InterruptedException;
    }

    /** The life of one cluster. */
    private final class Round {
        private final Subject subject;
        private final ClusterProcesses cluster;

        Round(Subject subject, ClusterProcesses cluster) {
            this.subject = subject;
            this.cluster = cluster;
        }

        double[] figures(int rows) throws IOException, InterruptedException {
            List<Step> steps = List.of(
                    () -> List.of(cluster.members().get(0).secondsSinceLaunch()),
                    this::firstMillion,
                    () -> List.of(lonePut(cluster.follower()), lonePut(cluster.leader())),
                    () -> List.of(cluster.addAndCatchUp()),
                    () -> List.of(
                            send(Driver.java(cluster), CLIENTS, PUTS, 100_000).perSecond()),
                    () -> List.of(send(driver(cluster), CLIENTS, new Writes(10_000, 4_000, true), 20_000)
                            .perSecond()),
                    () -> List.of(send(driver(cluster), LARGE_PUT_CLIENTS, new Writes(1_000, 100_000, false), 2_000)
                            .perSecond()),
                    () -> List.of(cluster.sum(member -> member.mebibytes("VmRSS")) / ClusterProcesses.MEMBERS));
            List<Double> figures = new ArrayList<>();
            for (int i = 0; figures.size() < rows; i++) {
                figures.addAll(steps.get(i).run());
                Report.progress(subject.kind() + ": " + NAMES.get(figures.size() - 1), figures.get(figures.size() - 1));
            }
            return figures.stream().mapToDouble(Double::doubleValue).toArray();
        }

        private double lonePut(ServerProcess member) throws IOException, InterruptedException {
            return driver(cluster)
                    .send(List.of(member), 1, PUTS, options.scaled(2_000))
                    .p50Millis();
        }

        /** Nothing else runs between the intervals, because a pause would give Quoin's compiler time that the chart does not show. */
        private List<Double> firstMillion() throws IOException, InterruptedException {
            List<Figures> intervals = new ArrayList<>();
            long served = 0;
            double seconds = 0;
            for (int thousands : INTERVALS) {
                long puts = options.scaled(1_000L * thousands);
                Figures figures = driver(cluster).send(cluster.members(), options.width(CLIENTS), PUTS, puts);
                intervals.add(figures);
                chart.add(subject.kind(), served, served + puts, figures.perSecond());
                served += puts;
                seconds += puts / figures.perSecond();
                Report.progress(subject.kind() + ": puts a second, up to put " + served, figures.perSecond());
            }
            Figures last = intervals.get(intervals.size() - 1);
            return List.of(intervals.get(0).perSecond(), last.perSecond(), served / seconds, last.p99Millis());
        }

        private Figures send(Driver driver, int clients, Writes writes, long count)
                throws IOException, InterruptedException {
            return driver.send(cluster.members(), options.width(clients), writes, options.scaled(count));
        }
    }

    private void kubernetes(@Nullable String program) throws IOException, InterruptedException {
        if (program == null) {
            return;
        }
        pair.inTurn(options.productionRounds, List.of("kube-apiserver: seconds to create 10,000 objects"), subject -> {
            try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true);
                    ApiServer server = ApiServer.start(program, cluster.members())) {
                return new double[] {server.secondsToCreate((int) options.scaled(10_000))};
            }
        });
    }
}
