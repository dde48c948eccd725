package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.raft.RaftCores;
import org.junit.jupiter.api.Test;

class HeapSharesTest {
    private static final int SEEDS_MAX = 20;

    @Test
    void findsAMemberThatIgnoresItsShare() {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < SEEDS_MAX; seed++) {
                        World world = new World(seed, new RaftCores());
                        world.addSlowLinks();
                        world.addTinyShares(false);
                        world.run();
                    }
                })
                .hasMessageStartingWith(Violation.HEAP_SHARE.name());
    }
}
