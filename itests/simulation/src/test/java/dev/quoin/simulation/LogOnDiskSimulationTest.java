package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.PlainBuild;
import dev.quoin.itests.support.Seeds;
import dev.quoin.raft.RaftCores;
import dev.quoin.simulation.WalReads.Situation;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Clusters whose members cache only a few entries, so that nearly all catching up reads the WAL. {@link RaftInvariants} compares each
 * entry that is sent with the committed one.
 */
class LogOnDiskSimulationTest {

    private static final long FIRST_EXTRA_SEED = 100;
    private static final long LAST_EXTRA_SEED = 199;
    private static final boolean NEEDS_EVERY_SITUATION = Seeds.given().isEmpty() && !PlainBuild.isRunning();

    private final Map<Situation, Long> counts = new EnumMap<>(Situation.class);

    @Test
    void everyEntrySentIsTheCommittedOne() {
        for (long seed : Seeds.timed(16)) {
            run(seed);
        }
        for (long seed = FIRST_EXTRA_SEED;
                NEEDS_EVERY_SITUATION && counts.size() < Situation.values().length && seed <= LAST_EXTRA_SEED;
                seed++) {
            run(seed);
        }
        System.out.println(counts);
        if (NEEDS_EVERY_SITUATION) {
            assertThat(counts).containsOnlyKeys(Situation.values());
        }
    }

    /** Odd seeds keep the log by its size, and even ones for 100 entries, so that followers also get snapshots. */
    private void run(long seed) {
        World world =
                new World(seed, new RaftCores(), random -> Settings.of(random).keeping(seed % 2 == 0 ? 100 : -1));
        WalReads reads = world.addWalReads();
        try {
            world.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " fails: " + e.getMessage()
                            + "\nreplay: mvn -f itests/simulation/pom.xml test -Dtest=LogOnDiskSimulationTest -Dseed="
                            + seed,
                    e);
        }
        reads.counts().forEach((situation, count) -> counts.merge(situation, count, Long::sum));
    }
}
