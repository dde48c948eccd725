package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.PlainBuild;
import dev.quoin.itests.support.Seeds;
import dev.quoin.raft.RaftCores;
import dev.quoin.simulation.DiskShares.Situation;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Clusters with every fault, slow links, and tiny shares of the disk. No store exceeds its share, and a follower whose snapshots were
 * ended catches up when the writes stop.
 */
class DiskShareSimulationTest {

    private static final long FIRST_EXTRA_SEED = 100;
    private static final long LAST_EXTRA_SEED = 199;
    private static final boolean NEEDS_EVERY_SITUATION = Seeds.given().isEmpty() && !PlainBuild.isRunning();

    private final Set<Situation> seen = EnumSet.noneOf(Situation.class);

    @Test
    void noStoreExceedsItsShare() {
        for (long seed : Seeds.timed(4)) {
            run(seed);
        }
        for (long seed = FIRST_EXTRA_SEED;
                NEEDS_EVERY_SITUATION && seen.size() < Situation.values().length && seed <= LAST_EXTRA_SEED;
                seed++) {
            run(seed);
        }
        if (NEEDS_EVERY_SITUATION) {
            assertThat(seen).containsExactly(Situation.values());
        }
    }

    /** Not every world has a read that lasts long enough. */
    @Test
    void aStoreThatEndsNoReadExceedsItsShare() {
        assertThatThrownBy(() -> {
                    for (long seed = FIRST_EXTRA_SEED; seed <= LAST_EXTRA_SEED; seed++) {
                        World world = new World(seed, new RaftCores());
                        world.addDiskShares().neverEnd();
                        world.run();
                    }
                })
                .isInstanceOfSatisfying(
                        Violation.Found.class, found -> assertThat(found.what()).isEqualTo(Violation.DISK_SHARE));
    }

    private void run(long seed) {
        World world = new World(seed, new RaftCores());
        DiskShares shares = world.addDiskShares();
        world.addSlowLinks();
        try {
            world.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " fails: " + e.getMessage()
                            + "\nreplay: mvn -f itests/simulation/pom.xml test -Dtest=DiskShareSimulationTest -Dseed="
                            + seed,
                    e);
        }
        seen.addAll(shares.seen());
    }
}
