package dev.quoin.benchmark;

import java.io.IOException;

/** Takes the CPU time of jobs at the sizes n and 10n. A cost that is the product of two sizes grows a hundredfold. */
final class GrowthRows {
    private final Pair pair;
    private final Options options;

    @FunctionalInterface
    private interface Job {
        double cpuSeconds(GrowthJobs jobs, int size) throws IOException, InterruptedException;
    }

    GrowthRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        row("n range watchers under a deletion of 30n keys", 400, GrowthJobs::deletionUnderWatchers);
        row("n range watchers resume over 30n events", 400, GrowthJobs::resumingWatchers);
        row("100 puts to a lease with 10n keys, by a user with n roles", 20, GrowthJobs::leasedPuts);
        row("n revisions of one key: put, watch, compact", 5_000, GrowthJobs::hotKey);
        row("n tombstones: delete, list 20 times, compact", 12_000, GrowthJobs::tombstones);
    }

    private void row(String name, int usual, Job job) throws IOException, InterruptedException {
        if (options.wants(name)) {
            int n = (int) options.scaled(usual);
            Report.growth(name, n, measure(pair.etcd(), n, job), measure(pair.quoin(), n, job));
        }
    }

    /** Returns the medians at both sizes. A hot Quoin first runs the larger uncounted, since compiling hides the growth. */
    private double[] measure(Subject subject, int n, Job job) throws IOException, InterruptedException {
        double[][] seconds = new double[2][options.rounds];
        // The time-out of requests follows that of elections. On a busy machine etcd's deletion exceeds the usual 7 s.
        Subject patient = subject.with("--election-timeout=50000");
        try (ServerProcess server = ServerProcess.start(patient, options.serverCpus, false)) {
            if (subject.equals(pair.quoin()) && options.warmUps(1) > 0) {
                once(server, 10 * n, job);
            }
            for (int round = 0; round < options.rounds; round++) {
                seconds[0][round] = once(server, n, job);
                seconds[1][round] = once(server, 10 * n, job);
            }
        }
        return new double[] {Comparison.median(seconds[0]), Comparison.median(seconds[1])};
    }

    private static double once(ServerProcess server, int size, Job job) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, 1)) {
            GrowthJobs jobs = new GrowthJobs(server, to.channels().get(0));
            jobs.clear();
            double seconds = job.cpuSeconds(jobs, size);
            Report.progress("CPU seconds of " + server.subject().kind() + " at " + size, seconds);
            return seconds;
        }
    }
}
