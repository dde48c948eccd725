package dev.quoin.benchmark;

import dev.quoin.benchmark.PacedWrites.Pace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * What a checkpoint, a restart and a member that is behind cost a cluster with a small heap. The rows mostly wait, and
 * their figures are counts, so the clusters of both subjects and of all sizes of values go through each row together.
 */
final class CatchUpRows {

    private static final long STORE_BYTES = 500_000_000;
    private static final List<Pace> PACES = List.of(
            new Pace("256 B", 256, 1_000_000),
            new Pace("100 kB", 100_000, 2_000_000),
            new Pace("1 MB", 1_000_000, 3_000_000));

    /** The checkpoint then takes 30 s, as one of 2 GB does at the default rate. */
    private static final long COPY_BYTES_PER_SECOND = 16 << 20;

    private static final String RATE = "MB/s written";

    private final Options options;
    private final List<Subject> subjects;

    /** Of each pace, etcd's trial and then Quoin's. */
    private final List<CatchUpTrial> trials = new ArrayList<>();

    @FunctionalInterface
    private interface Step {
        void run(CatchUpTrial trial) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Measurement {
        double[] of(CatchUpTrial trial) throws IOException, InterruptedException;
    }

    private record Row(String name, List<String> figures, Step preparation, Measurement measurement) {
        Row(String name, List<String> figures, Measurement measurement) {
            this(name, figures, trial -> {}, measurement);
        }

        String name(Pace pace) {
            return pace.name() + ", " + name;
        }
    }

    CatchUpRows(Pair pair) {
        options = pair.options();
        // By default the heap of an etcd grows to twice the entries that it holds, which are gigabytes here.
        subjects = List.of(
                sharing(pair.etcd().under(List.of("env", "GOGC=25"))),
                sharing(pair.quoin().under(List.of("env", "QUOIN_HEAP=256m")))
                        .with("--backend-copy-rate=" + COPY_BYTES_PER_SECOND));
    }

    private static Subject sharing(Subject subject) {
        return subject.with("--election-timeout=3000").with("--enable-pprof");
    }

    private List<Row> all() {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(
                "checkpoint",
                List.of("failed small puts", "small puts", RATE, "seconds with a checkpoint"),
                CatchUpTrial::provokeCheckpoint,
                trial -> trial.duringCheckpoint(options.scaled(STORE_BYTES / COPY_BYTES_PER_SECOND))));
        rows.add(new Row("new member", List.of("snapshots", "seconds to catch up", RATE), CatchUpTrial::newMember));
        for (boolean paused : new boolean[] {true, false}) {
            for (int seconds : new int[] {5, 20, 60}) {
                rows.add(new Row(
                        (paused ? "paused" : "stopped") + " for " + seconds + " s",
                        List.of(
                                "snapshots",
                                "bytes sent for each byte written",
                                "seconds to catch up",
                                RATE,
                                "MiB of the leader's live heap"),
                        trial -> trial.outage(paused, options.scaled(seconds * 1_000L))));
            }
        }
        rows.add(new Row(
                "rolling restart", List.of("failed small puts", "small puts", RATE), CatchUpTrial::rollingRestart));
        return rows;
    }

    void run() throws IOException, InterruptedException {
        List<Row> rows = all();
        try {
            for (Pace pace : PACES) {
                if (rows.stream().anyMatch(row -> options.wants(row.name(pace)))) {
                    for (Subject subject : subjects) {
                        trials.add(new CatchUpTrial(subject, pace));
                    }
                }
            }
            long begun = System.nanoTime();
            prepare(trials, trial -> trial.fill(options.scaled(STORE_BYTES)));
            prepare(trials, CatchUpTrial::settle);
            Report.progress("seconds to fill the stores", (System.nanoTime() - begun) / 1e9);
            for (Row row : rows) {
                compare(row);
            }
        } finally {
            for (CatchUpTrial trial : trials) {
                trial.close();
            }
        }
    }

    private void compare(Row row) throws IOException, InterruptedException {
        List<CatchUpTrial> chosen = trials.stream()
                .filter(trial -> options.wants(row.name(trial.pace())))
                .toList();
        prepare(chosen, row.preparation());
        List<double[]> results = together(chosen, row.measurement());
        for (int at = 0; at < chosen.size(); at += subjects.size()) {
            for (int i = 0; i < row.figures().size(); i++) {
                Report.total(
                        row.name(chosen.get(at).pace()) + ": " + row.figures().get(i),
                        new double[] {results.get(at)[i]},
                        new double[] {results.get(at + 1)[i]});
            }
        }
    }

    private static void prepare(List<CatchUpTrial> trials, Step step) throws IOException, InterruptedException {
        together(trials, trial -> {
            step.run(trial);
            return new double[0];
        });
    }

    private static List<double[]> together(List<CatchUpTrial> trials, Measurement measurement)
            throws IOException, InterruptedException {
        List<Callable<double[]>> tasks = new ArrayList<>();
        trials.forEach(trial -> tasks.add(() -> measurement.of(trial)));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<double[]> results = new ArrayList<>();
            for (Future<double[]> result : threads.invokeAll(tasks)) {
                results.add(result.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }
}
