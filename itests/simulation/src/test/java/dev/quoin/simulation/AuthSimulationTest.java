package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Seeds;
import dev.quoin.raft.RaftCores;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The same worlds with authentication enabled, and with permissions that change all the time. */
class AuthSimulationTest {
    @Test
    void everyMemberFollowsEveryAcknowledgedChange() throws Exception {
        int refusals = 0;
        for (long seed : Seeds.timed(12)) {
            World world = new World(seed, new RaftCores());
            Administrator administrator = new Administrator(world, new Random(seed));
            administrator.start();
            world.addDistance();
            try {
                world.run();
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        "replay with -Dtest=AuthSimulationTest -Dseed=" + seed + ": " + e.getMessage(), e);
            }
            refusals += administrator.refusals();
        }
        assertThat(refusals).as("reads refused after a revocation").isPositive();
    }
}
