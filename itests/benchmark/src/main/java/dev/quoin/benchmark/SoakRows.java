package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * What Quoin's members hold, minute by minute, under the {@link OrdinaryLoad} and {@link Outages} of the third member. The follower
 * collects its heap for each row, which shows the live data. The leader must give back its memory by itself.
 */
final class SoakRows {
    private static final String HEADER =
            "| minute | member | highest heap MiB | live heap MiB | direct MiB | anonymous MiB | highest resident MiB "
                    + "| threads | open files | disk MiB |\n|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|";
    private static final String HEAP = "jvm_memory_used_bytes\\{area=\"heap\"\\}";
    private static final double MIB = 1 << 20;
    private static final int MINUTES_BETWEEN_OUTAGES = 3;
    private static final int SAMPLES_A_MINUTE = 20;

    private final Pair pair;
    private final Options options;

    SoakRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException {
        String jvm = System.getenv().getOrDefault("QUOIN_JAVA_OPTS", "") + " -XX:MaxRAM=" + options.soakMemory;
        Subject subject = pair.quoin()
                .under(List.of("env", "QUOIN_JAVA_OPTS=" + jvm))
                .with("--auto-compaction-retention=30s")
                .with("--enable-pprof");
        try (ClusterProcesses cluster = ClusterProcesses.start(subject, Options.BOTH_CPUS, false);
                OrdinaryLoad load = OrdinaryLoad.start(cluster, options.updateRate)) {
            ServerProcess leader = Outages.spared(cluster).getFirst();
            ServerProcess follower = Outages.spared(cluster).getLast();
            System.out.println("\nThe limit of a member's heap is "
                    + Report.number(leader.metric("jvm_memory_max_bytes.*") / MIB) + " MiB.");
            Outages outages = new Outages(List.of(cluster));
            for (int minute = 1; minute <= options.soakMinutes; minute++) {
                if (minute % MINUTES_BETWEEN_OUTAGES == 0) {
                    outages.next();
                    cluster.moveLeaderTo(leader);
                }
                measure(minute, leader, follower);
            }
            System.out.printf(
                    "%n%,d updates, %,d failed calls, %,d lost leases%n",
                    load.updates(), load.failures(), load.lostLeases());
        }
    }

    private void measure(int minute, ServerProcess leader, ServerProcess follower) throws IOException {
        double leadersHeap = 0;
        double followersHeap = 0;
        for (int i = 0; i < options.unscaled(SAMPLES_A_MINUTE, 1); i++) {
            Await.millis(Duration.ofMinutes(1).dividedBy(SAMPLES_A_MINUTE).toMillis());
            leadersHeap = Math.max(leadersHeap, leader.metric(HEAP));
            followersHeap = Math.max(followersHeap, follower.metric(HEAP));
        }
        row(minute, "leader", leader, leadersHeap, "");
        row(minute, "follower", follower, followersHeap, Report.number(follower.liveHeapMebibytes()));
    }

    private static void row(int minute, String role, ServerProcess member, double heapBytes, String liveHeap)
            throws IOException {
        Report.print(
                HEADER,
                Integer.toString(minute),
                role,
                Report.number(heapBytes / MIB),
                liveHeap,
                Report.number(member.metric("jvm_buffer_pool_used_bytes.*") / MIB),
                Report.number(member.mebibytes("RssAnon")),
                Report.number(member.mebibytes("VmHWM")),
                Long.toString(member.threads()),
                Long.toString(member.openFiles()),
                Report.number(member.diskMebibytes()));
    }
}
