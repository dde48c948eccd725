package dev.quoin.simulation;

import dev.quoin.itests.support.Seeded;
import dev.quoin.raft.RaftCores;

/**
 * The world of {@link ClusterSimulationTest} on encrypted disks, with another key at each start. The seed decides the faults, but not the
 * encrypted bytes.
 */
class EncryptedSimulationTest {

    @Seeded(count = 4, fixedByDefault = true)
    void staysWholeWhateverHappens(long seed) throws Exception {
        World world = World.complete(seed, new RaftCores());
        world.encryptDisks();
        world.run();
    }
}
