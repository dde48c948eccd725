package dev.quoin.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** The first million puts of three new members with mutual TLS, which pass through all ages. The clients use all members. */
final class FirstMillionRows {
    static final String FIRST_PUTS = "300 clients: puts a second, the first 10,000";
    static final String ORDINARY_PUTS = "300 clients: puts a second, from 60,000 to 100,000";
    static final String LAST_PUTS = "300 clients: puts a second, the last 100,000";
    static final String LAST_LATENCY = "300 clients: p99 in ms, the last 100,000 puts";

    private static final List<String> EARLY = List.of("three members: seconds to ready", FIRST_PUTS, ORDINARY_PUTS);
    private static final List<String> LATE =
            List.of(LAST_PUTS, LAST_LATENCY, "300 clients: puts a second, the whole million");

    /** The puts, in thousands. Each interval is one run of the driver and one point of the chart. */
    private static final List<Integer> INTERVALS =
            List.of(10, 10, 20, 20, 40, 50, 50, 100, 100, 100, 100, 100, 100, 100, 100);

    private static final int EARLY_INTERVALS = 5;

    private final Pair pair;
    private final Options options;
    private final Chart chart = new Chart();

    FirstMillionRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        boolean whole = LATE.stream().anyMatch(options::wants);
        List<String> names = new ArrayList<>(EARLY);
        names.addAll(whole ? LATE : List.of());
        pair.inTurn(options.productionRounds, names, subject -> {
            try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, true)) {
                return figures(subject, cluster, whole ? INTERVALS : INTERVALS.subList(0, EARLY_INTERVALS));
            }
        });
        if (options.chart != null) {
            Files.writeString(options.chart, chart.svg(pair.version()));
        }
    }

    /** Nothing else runs between the intervals, because a pause would give Quoin's compiler time that the chart does not show. */
    private double[] figures(Subject subject, ClusterProcesses cluster, List<Integer> thousands)
            throws IOException, InterruptedException {
        double ready = cluster.members().getFirst().secondsSinceLaunch();
        List<Figures> intervals = new ArrayList<>();
        long served = 0;
        double seconds = 0;
        for (int count : thousands) {
            long puts = options.scaled(1_000L * count);
            Figures figures = ProductionRows.driver(options, cluster)
                    .send(cluster.members(), options.width(ProductionRows.CLIENTS), ProductionRows.PUTS, puts);
            intervals.add(figures);
            chart.add(subject.kind(), served, served + puts, figures.perSecond());
            served += puts;
            seconds += puts / figures.perSecond();
            Report.progress(subject.kind() + ": puts a second, up to put " + served, figures.perSecond());
        }
        return new double[] {
            ready,
            intervals.getFirst().perSecond(),
            intervals.get(EARLY_INTERVALS - 1).perSecond(),
            intervals.getLast().perSecond(),
            intervals.getLast().p99Millis(),
            served / seconds
        };
    }
}
