package dev.quoin.benchmark;

import dev.quoin.benchmark.WideTable.Row;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Runs the rows of {@code --wide}, which time every feature through every interface that users call. */
final class WideRows {
    private static final int CLIENT_WARM_UP_RUNS = 3;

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

    /** Measures both inputs of each case that is asked for. */
    <T extends Closeable> void compare(List<Case> cases, Pair.Both<T> servers, Function<T, ServerProcess> target)
            throws IOException, InterruptedException {
        for (Case each : wanted(cases)) {
            Row row = each.row();
            for (int i = 0; i < options.warmUps(1); i++) {
                servers.quoin().use(server -> each.job().run(target.apply(server), row.small()));
            }
            for (int size : List.of(row.small(), row.large())) {
                Pair.Use<T, Figures> load = server -> each.job().run(target.apply(server), size);
                measure(
                        row,
                        size,
                        () -> servers.etcd().use(load),
                        () -> servers.quoin().use(load));
            }
        }
    }

    /** Lets the driver's JVM compile the code of a client, where two clients are compared. */
    void warmUpClient(Run run) throws IOException, InterruptedException {
        for (int i = 0; i < options.unscaled(CLIENT_WARM_UP_RUNS, 0); i++) {
            run.get();
        }
    }

    /** Measures one input of a row in interleaved rounds. */
    void measure(Row row, int size, Run etcd, Run quoin) throws IOException, InterruptedException {
        Comparison result = comparison(row, size);
        for (int round = 0; round < options.rounds; round++) {
            result.add(etcd.get(), quoin.get());
        }
        add(row, result);
    }

    private static Comparison comparison(Row row, int size) {
        return new Comparison(row.name() + ", " + size + " " + row.unit());
    }

    /** Shows the absolute figures as progress. */
    private void add(Row row, Comparison result) {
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
