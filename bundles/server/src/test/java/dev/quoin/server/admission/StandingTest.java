package dev.quoin.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.Standing.Kind;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The simulation has whole clusters. These are the states that it meets too rarely. */
class StandingTest {
    private static final Map<String, String> LIST = Map.of("m1", "", "m2", "", "m3", "");
    private static final WriteCounters AT_FORK = new WriteCounters(10, 1, 0);

    private static Fork restore(long id, long checksum) {
        return new Fork(id, 1, 1, 1, AT_FORK, checksum, List.of());
    }

    private static Fork force(long member, long... leftBehind) {
        return new Fork(
                member,
                member,
                2,
                20,
                AT_FORK,
                0,
                LongStream.of(leftBehind).boxed().toList());
    }

    private static PeerState state(
            long id, long leader, long logIndex, boolean appliedAll, WriteCounters writes, Fork... forks) {
        ClusterMember self = new ClusterMember(id, List.of(), false, "m" + id, List.of());
        PeerState.Details details =
                new PeerState.Details(2, logIndex, appliedAll, true, writes, List.of(forks), LIST, "");
        return new PeerState(
                self,
                "",
                PeerState.Phase.ADMITTING,
                id,
                7,
                "",
                leader,
                List.of(self),
                List.of(),
                Removal.NONE,
                details);
    }

    private static PeerState alone(long id, WriteCounters writes, Fork... forks) {
        return state(id, id, 20, true, writes, forks);
    }

    private static Kind kind(PeerState own, PeerState other) {
        return Standing.of(own, List.of(other), false, true).kind();
    }

    @Test
    void ofTwoCopiesOfOneSnapshotExactlyOneGivesWay() {
        PeerState one = alone(1, AT_FORK, restore(1, 5));
        PeerState other = alone(2, AT_FORK, restore(2, 5));
        assertThat(List.of(kind(one, other), kind(other, one))).containsExactly(Kind.APART, Kind.GIVES_WAY);
    }

    @Test
    void copiesOfDifferentSnapshotsKeepTheirData() {
        assertThat(kind(alone(2, AT_FORK, restore(2, 5)), alone(1, AT_FORK, restore(1, 6))))
                .isEqualTo(Kind.APART);
    }

    @Test
    void aChangeOfUsersOrOfV2KeysIsAWriteToo() {
        for (WriteCounters writes : List.of(new WriteCounters(10, 2, 0), new WriteCounters(10, 1, 9))) {
            PeerState written = alone(2, writes, restore(2, 5));
            PeerState unchanged = alone(1, AT_FORK, restore(1, 5));
            assertThat(kind(written, unchanged)).isEqualTo(Kind.APART);
            assertThat(kind(unchanged, written)).isEqualTo(Kind.GIVES_WAY);
        }
    }

    @Test
    void aMemberThatStillReplaysItsLogMayHaveWrites() {
        PeerState replaying = state(2, 2, 20, false, AT_FORK, restore(2, 5));
        assertThat(kind(replaying, alone(1, AT_FORK, restore(1, 5)))).isEqualTo(Kind.APART);
    }

    @Test
    void aMemberThatWasLeftBehindGivesWayOnlyWithoutALeaderAndWithoutAnythingNewer() {
        PeerState forced = alone(1, AT_FORK, force(1, 2, 3));
        assertThat(kind(state(2, 0, 20, true, AT_FORK), forced)).isEqualTo(Kind.GIVES_WAY);
        assertThat(kind(state(2, 3, 20, true, AT_FORK), forced)).isEqualTo(Kind.APART);
        assertThat(kind(state(2, 0, 21, false, AT_FORK), forced)).isEqualTo(Kind.APART);
        assertThat(kind(state(2, 0, 20, true, new WriteCounters(11, 1, 0)), forced))
                .isEqualTo(Kind.APART);
    }

    @Test
    void entriesWithoutWritesAreNothingNewer() {
        PeerState forced = alone(1, AT_FORK, force(1, 2, 3));
        assertThat(kind(state(2, 0, 22, true, AT_FORK), forced)).isEqualTo(Kind.GIVES_WAY);
    }

    @Test
    void anIdleQuorumGivesWayToNewerWritesOnlyBeforeItServes() {
        PeerState forced = alone(1, new WriteCounters(11, 1, 0), force(1, 2, 3));
        PeerState idle = state(2, 3, 22, true, AT_FORK);
        assertThat(Standing.of(idle, List.of(forced), true, false).kind()).isEqualTo(Kind.GIVES_WAY);
        assertThat(Standing.of(idle, List.of(forced), true, true).kind()).isEqualTo(Kind.SERVES);
    }

    @Test
    void aMemberDoesNotGiveWayToAClusterThatDoesNotListIt() {
        PeerState own = alone(2, AT_FORK, restore(2, 5));
        PeerState other = alone(1, new WriteCounters(11, 1, 0), restore(1, 5));
        String elsewhere = other.json().replace("\"m2\":\"\"", "\"m2\":\"http://production:2380\"");
        assertThat(kind(own, other)).isEqualTo(Kind.GIVES_WAY);
        assertThat(kind(
                        own,
                        PeerState.parse(elsewhere.getBytes(StandardCharsets.UTF_8))
                                .orElseThrow()))
                .isEqualTo(Kind.APART);
    }

    @Test
    void aForcedMemberWithWritesOfItsOwnKeepsThem() {
        PeerState forced = alone(1, new WriteCounters(11, 1, 0), force(1, 2, 3));
        assertThat(kind(forced, alone(2, new WriteCounters(50, 1, 0)))).isEqualTo(Kind.APART);
    }

    @Test
    void aForcedMemberDoesNotGiveWayToOlderDisks() {
        PeerState forced = alone(1, AT_FORK, force(1, 2, 3));
        assertThat(kind(forced, alone(2, AT_FORK))).isEqualTo(Kind.GIVES_WAY);
        assertThat(kind(forced, alone(2, new WriteCounters(9, 1, 0)))).isEqualTo(Kind.APART);
    }
}
