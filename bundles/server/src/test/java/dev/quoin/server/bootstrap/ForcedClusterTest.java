package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.raft.RaftCores;
import dev.quoin.server.fixture.ForgetfulLog;
import dev.quoin.server.membership.Removal;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForcedClusterTest {

    @Test
    void countsALearnerThatOnlyTheSnapshotNames() {
        assertThat(ForcedCluster.members(ConfState.of(List.of(1L), List.of(2L)), List.of(), new RaftCores()))
                .containsExactly(1L, 2L);
    }

    @Test
    void replacesUncommittedEntriesWithTheRemovalOfTheOtherMembers() throws Exception {
        ConfState start = ConfState.of(List.of(1L, 2L), List.of());
        List<Entry> logged = List.of(Entry.empty(2, 5), Entry.empty(2, 6), Entry.empty(2, 7));
        ForcedCluster forced = ForcedCluster.of(
                1, start, new HardState(2, 1, 5), logged, Removal.REQUESTED, new RaftCores(), new ForgetfulLog());
        assertThat(forced.entries()).map(Entry::index).containsExactly(5L, 6L);
        assertThat(forced.entries()).map(Entry::type).containsExactly(EntryType.NORMAL, EntryType.CONF_CHANGE);
        assertThat(forced.hardState()).isEqualTo(new HardState(2, 1, 6));
        assertThat(ForcedCluster.members(start, forced.entries(), new RaftCores()))
                .containsExactly(1L);
    }

    @Test
    void promotesALearnerBeforeItRemovesTheLastVoter() throws Exception {
        ConfState start = ConfState.of(List.of(2L), List.of(1L));
        ForcedCluster forced = ForcedCluster.of(
                1, start, new HardState(2, 0, 5), List.of(), Removal.REPLACED, new RaftCores(), new ForgetfulLog());
        assertThat(RepairedMembership.logged(start, forced.entries(), 6, new RaftCores())
                        .voters())
                .containsExactly(1L, 2L);
    }

    @Test
    void addsAnUnlistedMemberBeforeItRemovesTheLastVoter() throws Exception {
        ConfState start = ConfState.of(List.of(2L), List.of());
        ForcedCluster forced = ForcedCluster.of(
                1, start, new HardState(2, 2, 5), List.of(), Removal.REQUESTED, new RaftCores(), new ForgetfulLog());
        assertThat(ForcedCluster.members(start, forced.entries().subList(0, 1), new RaftCores()))
                .containsExactly(1L, 2L);
        assertThat(ForcedCluster.members(start, forced.entries(), new RaftCores()))
                .containsExactly(1L);
    }

    @Test
    void keepsTheWritesThatItHasReceivedUpToAChangeOfMembership() {
        List<Entry> received = List.of(
                new Entry(EntryType.NORMAL, 2, 5, new byte[0]),
                new Entry(EntryType.NORMAL, 2, 6, new byte[0]),
                new Entry(EntryType.NORMAL, 2, 7, new byte[0]),
                new Entry(EntryType.CONF_CHANGE, 2, 8, new byte[0]),
                new Entry(EntryType.NORMAL, 2, 9, new byte[0]));
        assertThat(ForcedCluster.keepingReceived(new HardState(2, 1, 5), received))
                .isEqualTo(new HardState(2, 1, 7));
        assertThat(ForcedCluster.keepingReceived(new HardState(2, 1, 8), received))
                .isEqualTo(new HardState(2, 1, 9));
    }
}
