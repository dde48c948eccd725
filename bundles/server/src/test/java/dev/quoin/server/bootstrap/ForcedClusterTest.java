package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.ConfState;
import dev.quoin.raft.RaftCores;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForcedClusterTest {

    @Test
    void countsALearnerThatOnlyTheSnapshotNames() {
        assertThat(ForcedCluster.members(ConfState.of(List.of(1L), List.of(2L)), List.of(), new RaftCores()))
                .containsExactly(1L, 2L);
    }
}
