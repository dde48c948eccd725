package dev.quoin.benchmark;

import dev.quoin.benchmark.WideTable.Row;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the rows of {@code --wide}, which time every feature through every interface that users call. */
final class WideRows {
    private static final int WARM_UP_RUNS = 3;
    private static final int FIRST_WARM_UP_SECONDS = 30;

    private final Options options;
    private final WideTable table = new WideTable();

    /** Runs a load once, with an input of a size. */
    @FunctionalInterface
    interface Job {
        Figures run(ServerProcess server, int size) throws IOException, InterruptedException;
    }

    record Case(Row row, Job job) {
        Case(String name, int small, String unit, Job job) {
            this(new Row(name, small, unit), job);
        }

        /** The same load through another interface, such as a proxy. */
        Case through(String prefix) {
            return new Case(prefix + row.name().substring(row.name().indexOf(':')), row.small(), row.unit(), job);
        }
    }

    /** One run of etcd's side or of Quoin's. */
    @FunctionalInterface
    interface Run {
        Figures get() throws IOException, InterruptedException;
    }

    private WideRows(Options options) {
        this.options = options;
    }

    static void run(Pair pair) throws IOException, InterruptedException {
        if (pair.options().loadTool == null) {
            System.out.println("LOAD_TOOL is not set, so the rows that need etcd's load tool are left out.");
        }
        WideRows rows = new WideRows(pair.options());
        ServerRows.run(rows, pair);
        ToolRows.run(rows, pair);
        rows.table.print();
    }

    List<Case> wanted(List<Case> cases) {
        return cases.stream().filter(each -> options.wants(each.row().name())).toList();
    }

    /**
     * Runs the first two cases in turn, uncounted. The JVM compiles what all loads of an interface have in common only after
     * several hundred thousand requests.
     */
    void warmUpInterface(List<Case> cases, ServerProcess quoin) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.unscaled(FIRST_WARM_UP_SECONDS, 0));
        while (!wanted(cases).isEmpty() && System.nanoTime() - end < 0) {
            for (Case each : cases.subList(0, 2)) {
                each.job().run(quoin, each.row().small());
            }
        }
    }

    /** Measures both inputs of each case that is asked for, after Quoin has run the case uncounted. */
    void compare(List<Case> cases, ServerProcess etcd, ServerProcess quoin) throws IOException, InterruptedException {
        for (Case each : wanted(cases)) {
            Row row = each.row();
            warmUp(() -> each.job().run(quoin, row.small()));
            for (int size : List.of(row.small(), row.large())) {
                measure(
                        row,
                        size,
                        () -> each.job().run(etcd, size),
                        () -> each.job().run(quoin, size));
            }
        }
    }

    /** Lets the JVM compile the code of a load. */
    void warmUp(Run run) throws IOException, InterruptedException {
        for (int i = 0; i < options.unscaled(WARM_UP_RUNS, 0); i++) {
            run.get();
        }
    }

    /** Measures one input of a row in interleaved rounds, and shows the absolute figures as progress. */
    void measure(Row row, int size, Run etcd, Run quoin) throws IOException, InterruptedException {
        Comparison result = new Comparison(row.name() + ", " + size + " " + row.unit());
        for (int round = 0; round < options.rounds; round++) {
            result.add(etcd.get(), quoin.get());
        }
        System.err.printf(
                "    %s: etcd %s/s and %s µs of CPU each, Quoin %s/s and %s µs%n",
                result.name,
                Report.number(result.etcd(Figures::perSecond)),
                Report.number(result.etcd(Figures::cpuMicros)),
                Report.number(result.quoin(Figures::perSecond)),
                Report.number(result.quoin(Figures::cpuMicros)));
        table.add(row, result);
    }
}
