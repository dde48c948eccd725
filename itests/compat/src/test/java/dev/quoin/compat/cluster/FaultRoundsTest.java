package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters under load keep their word whatever befalls them: after each fault the history of all clients is linearizable,
 * every watcher has seen every revision once and in order over all its connections, and all members hold the same. A
 * round's seed chooses the fault, so that as many rounds as there are faults bring each once.
 */
class FaultRoundsTest {

    private static final List<Fault> FAULTS = List.of(Fault.values());
    private static final int ROUNDS = Seeds.full() ? FAULTS.size() : 4;
    private static final int WARM_UP = 100;

    /** The time-out is short, so that a client soon asks another member than one that is cut off. */
    private static final Workload.Pace PACE = new Workload.Pace(4, 1_500);

    private static final int AFTER = 200;
    private static final int MILLIS_MIN = 300;
    private static final int MILLIS_SPREAD = 1_800;

    /** A snapshot now and then, so that a member that was away is caught up by one. */
    private static final String SNAPSHOT_COUNT = "--snapshot-count=1000";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Tag("long")
    void threeQuoins() throws IOException {
        rounds(List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN));
    }

    @Test
    void oneQuoinAndTwoEtcds() throws IOException {
        rounds(List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD));
    }

    /** Tells what is wrong with the test from what is wrong with the members; not for CI. */
    @Test
    @org.junit.jupiter.api.condition.EnabledIfSystemProperty(named = "oracle", matches = ".*")
    void threeEtcds() throws IOException {
        rounds(List.of(Kind.ETCD, Kind.ETCD, Kind.ETCD));
    }

    private void rounds(List<Kind> kinds) throws IOException {
        try (Cluster cluster = Cluster.start(directory, kinds, SNAPSHOT_COUNT)) {
            int i = 0;
            for (long seed : Seeds.timed(ROUNDS)) {
                i++;
                Fault fault = FAULTS.get(Math.floorMod(seed, FAULTS.size()));
                long begun = System.nanoTime();
                try {
                    String summary = round(cluster, fault, "round" + i, seed);
                    System.out.printf(
                            "round %d, %s: %d ms, %s%n", i, fault, (System.nanoTime() - begun) / 1_000_000, summary);
                } catch (IOException | RuntimeException | AssertionError e) {
                    throw new AssertionError(
                            "-Dtest=FaultRoundsTest -Dseed=" + seed + ", round " + i + ", " + fault + ": "
                                    + e.getMessage() + cluster.logs(),
                            e);
                }
            }
        }
    }

    private static String round(Cluster cluster, Fault fault, String prefix, long seed) throws IOException {
        Random random = new Random(seed);
        List<Integer> ports = cluster.members().stream().map(Server::clientPort).toList();
        try (Workload workload = Workload.start(prefix, cluster.revision(), seed, PACE, () -> ports)) {
            workload.awaitAcknowledged(WARM_UP);
            fault.strike(cluster, random);
            Await.millis(MILLIS_MIN + random.nextInt(MILLIS_SPREAD));
            fault.heal(cluster);
            cluster.awaitServing();
            workload.awaitAcknowledged(AFTER);
            workload.finish();
            return workload + ", " + cluster.hash();
        }
    }
}
