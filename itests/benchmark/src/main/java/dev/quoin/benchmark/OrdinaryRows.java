package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** What a cluster costs far from saturation. The two clusters run at the same time, so that both meet the same machine. */
final class OrdinaryRows {
    static final String LIGHT_CPU = "light load: a member's CPU ms a second";
    static final String LIGHT_MEMORY = "light load: a member's anonymous MiB";

    /** One minute at the default rate. */
    private static final int LIGHT_WARM_UP_UPDATES = 300;

    private static final int LIGHT_UPDATES = 900;
    private static final int UPDATES = 15_000;
    private static final int PARTS = 3;

    /** Three minutes at the default rate. */
    private static final int UPDATES_RETAINED = 900;

    private static final int BUSY_LOOPS = 16;
    private static final int BUSY_MILLIS = 120_000;
    private static final int IDLE_MILLIS = 30_000;

    /** By then the leases of the last clients have expired. */
    private static final int SETTLE_MILLIS = 20_000;

    /** Linux schedules a session as one group, as it does a service or a container. Without one, each thread competes alone. */
    private static final List<String> OWN_SESSION = List.of("setsid");

    private final Pair pair;
    private final Options options;

    OrdinaryRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    @FunctionalInterface
    private interface Rows {
        void print(List<ClusterProcesses> clusters) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Wait {
        void run() throws IOException;
    }

    void run() throws IOException, InterruptedException {
        onNewClusters("paced", false, OWN_SESSION, this::paced);
        onNewClusters("overloaded", false, List.of(), this::overloaded);
        onNewClusters("mutual TLS", true, OWN_SESSION, this::lonePuts);
    }

    /** The same load for a few minutes, without outages. */
    void runLight() throws IOException, InterruptedException {
        onNewClusters("light load", false, OWN_SESSION, this::light);
    }

    private void onNewClusters(String name, boolean tls, List<String> runner, Rows rows)
            throws IOException, InterruptedException {
        if (options.wants(name)) {
            try (ClusterProcesses etcd = start(pair.etcd().under(runner), tls);
                    ClusterProcesses quoin = start(pair.quoin().under(runner), tls)) {
                rows.print(List.of(etcd, quoin));
            }
        }
    }

    private ClusterProcesses start(Subject subject, boolean tls) throws IOException {
        int retentionSeconds = Math.max(1, UPDATES_RETAINED / options.updateRate);
        Subject compacting = subject.with("--auto-compaction-retention=" + retentionSeconds + "s")
                .with("--snapshot-count=10000");
        return ClusterProcesses.start(tls ? subject : compacting, Options.BOTH_CPUS, tls);
    }

    private OrdinaryLoad load(ClusterProcesses cluster) {
        return OrdinaryLoad.start(cluster, options.updateRate);
    }

    private void light(List<ClusterProcesses> clusters) throws IOException {
        try (OrdinaryLoad etcd = load(clusters.get(0));
                OrdinaryLoad quoin = load(clusters.get(1))) {
            awaitUpdates(options.scaled(LIGHT_WARM_UP_UPDATES), etcd, quoin);
            cpuRow(LIGHT_CPU, clusters, () -> awaitUpdates(options.scaled(LIGHT_UPDATES), etcd, quoin));
            row(LIGHT_MEMORY, means(clusters, member -> member.mebibytes("RssAnon")));
            row("light load: a member's open files", means(clusters, ServerProcess::openFiles));
            countRow("light load: failed calls", List.of(etcd, quoin), OrdinaryLoad::failures);
        }
        Await.millis(options.unscaled(SETTLE_MILLIS, 0));
        idle("light load", clusters);
    }

    private void paced(List<ClusterProcesses> clusters) throws IOException {
        try (OrdinaryLoad etcd = load(clusters.get(0));
                OrdinaryLoad quoin = load(clusters.get(1))) {
            Outages outages = new Outages(clusters);
            for (int part = 1; part <= PARTS; part++) {
                long updates = options.scaled(UPDATES) * part / PARTS;
                String name = String.format(Locale.ROOT, "paced, %,d updates: ", updates);
                cpuRow(name + "CPU ms a second", clusters, () -> {
                    awaitUpdates(updates - options.scaled(UPDATES) / PARTS / 2, etcd, quoin);
                    outages.next();
                    awaitUpdates(updates, etcd, quoin);
                });
                countRow(name + "updates done", List.of(etcd, quoin), OrdinaryLoad::updates);
                row(name + "anonymous MiB", means(clusters, member -> member.mebibytes("RssAnon")));
                row(name + "open files", means(clusters, ServerProcess::openFiles));
            }
            outcomes("paced", List.of(etcd, quoin));
        }
        Await.millis(options.unscaled(SETTLE_MILLIS, 0));
        idle("paced", clusters);
    }

    private void awaitUpdates(long updates, OrdinaryLoad etcd, OrdinaryLoad quoin) {
        Await.until(
                ServerProcess.STEP_LIMIT.plusSeconds(updates / options.updateRate),
                () -> updates + " updates",
                () -> Math.min(etcd.updates(), quoin.updates()) >= updates);
    }

    private void overloaded(List<ClusterProcesses> clusters) throws IOException {
        List<Process> loops = new ArrayList<>();
        try (OrdinaryLoad etcd = load(clusters.get(0));
                OrdinaryLoad quoin = load(clusters.get(1))) {
            // A loop also ends when this process is killed.
            List<String> loop = List.of("sh", "-c", "while kill -0 $PPID; do :; done");
            for (int i = 0; i < options.width(BUSY_LOOPS); i++) {
                loops.add(new ProcessBuilder(Subject.taskset(Options.BOTH_CPUS, loop)).start());
            }
            Await.millis(options.scaled(BUSY_MILLIS / 2));
            new Outages(clusters).next();
            Await.millis(options.scaled(BUSY_MILLIS / 2));
            outcomes("overloaded", List.of(etcd, quoin));
        } finally {
            loops.forEach(Process::destroyForcibly);
        }
    }

    private void lonePuts(List<ClusterProcesses> clusters) throws IOException, InterruptedException {
        Load.RequestSource small = new Requests(Requests.KEYS).puts();
        for (ClusterProcesses cluster : clusters) {
            try (Connections to = new Connections(cluster.members(), options.width(30))) {
                cluster.run(new Load(to.channels(), options.width(300), small), options.scaled(30_000));
            }
        }
        putRow("a lone put", clusters, small, options.scaled(1_500));
        putRow("a put of 100 kB", clusters, new Requests(0, 1_000, 100_000).puts(), options.scaled(400));
        idle("mutual TLS", clusters);
    }

    private void putRow(String name, List<ClusterProcesses> clusters, Load.RequestSource source, long puts)
            throws IOException, InterruptedException {
        double[][] millis = new double[clusters.size()][options.rounds];
        for (int round = 0; round < options.rounds; round++) {
            for (int i = 0; i < clusters.size(); i++) {
                ClusterProcesses cluster = clusters.get(i);
                try (Connections to = new Connections(cluster.leader(), 1)) {
                    cluster.run(new Load(to.channels(), 1, source), 1);
                    double before = cluster.sum(ServerProcess::settledCpuSeconds);
                    cluster.run(new Load(to.channels(), 1, source), puts);
                    millis[i][round] = (cluster.sum(ServerProcess::settledCpuSeconds) - before) * 1e3 / puts;
                }
            }
        }
        Report.total("mutual TLS: CPU ms of all members for " + name, millis[0], millis[1]);
    }

    private void idle(String name, List<ClusterProcesses> clusters) throws IOException {
        cpuRow(name + ", then idle: CPU ms a second", clusters, () -> Await.millis(options.unscaled(IDLE_MILLIS, 100)));
    }

    private static void cpuRow(String name, List<ClusterProcesses> clusters, Wait wait) throws IOException {
        double[] before = means(clusters, ServerProcess::cpuSeconds);
        long begun = System.nanoTime();
        wait.run();
        double[] after = means(clusters, ServerProcess::cpuSeconds);
        double seconds = (System.nanoTime() - begun) / 1e9;
        row(name, (after[0] - before[0]) * 1e3 / seconds, (after[1] - before[1]) * 1e3 / seconds);
    }

    private static void outcomes(String name, List<OrdinaryLoad> loads) {
        countRow(name + ": updates", loads, OrdinaryLoad::updates);
        countRow(name + ": failed calls", loads, OrdinaryLoad::failures);
        countRow(name + ": lost leases", loads, OrdinaryLoad::lostLeases);
    }

    private static void countRow(String name, List<OrdinaryLoad> loads, ToLongFunction<OrdinaryLoad> count) {
        row(name, loads.stream().mapToLong(count).asDoubleStream().toArray());
    }

    /** Returns the mean of each cluster's members that keep running. Those with TLS have no outages. */
    private static double[] means(List<ClusterProcesses> clusters, ClusterProcesses.Gauge gauge) throws IOException {
        double[] means = new double[clusters.size()];
        for (int i = 0; i < means.length; i++) {
            List<ServerProcess> all = clusters.get(i).members();
            List<ServerProcess> members = all.get(0).tls() ? all : Outages.spared(clusters.get(i));
            for (ServerProcess member : members) {
                means[i] += gauge.of(member) / members.size();
            }
        }
        return means;
    }

    private static void row(String name, double... etcdAndQuoin) {
        Report.total(name, new double[] {etcdAndQuoin[0]}, new double[] {etcdAndQuoin[1]});
    }
}
