package dev.quoin.server.admission;

import static dev.quoin.server.admission.Node.id;
import static dev.quoin.server.admission.Node.restore;
import static dev.quoin.server.admission.Node.voter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.membership.WriteCounters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The simulation has whole clusters. These are the pairs of states that it meets too rarely. */
class HistoriesTest {
    private final Node m1 = new Node(1);
    private final Node m2 = new Node(2);
    private final Node m3 = new Node(3);

    /** Also checks that the other member comes to the matching result. */
    private static Relation relate(Node own, Node other) {
        Relation relation = Histories.relate(own.state(), own.removal, other.state());
        Map<Relation, Relation> opposites =
                Map.of(Relation.SUPERSEDED, Relation.SUPERSEDES, Relation.SUPERSEDES, Relation.SUPERSEDED);
        assertThat(Histories.relate(other.state(), other.removal, own.state()))
                .isEqualTo(opposites.getOrDefault(relation, relation));
        return relation;
    }

    @Test
    void h8OfTwoCopiesOfOneSnapshotExactlyOneGivesWay() {
        assertThat(relate(m2.alone(restore(2, 5)), m1.alone(restore(1, 5)))).isEqualTo(Relation.SUPERSEDED);
    }

    @Test
    void h8ARaisedRevisionIsNoWriteAndTheHigherOnePrevails() {
        m1.alone(restore(1, 5)).raisedBy(1_000);
        assertThat(relate(m1, m2.alone(restore(2, 5)).raisedBy(2_000))).isEqualTo(Relation.SUPERSEDED);
        assertThat(relate(m1.at(1_011), m2)).isEqualTo(Relation.SUPERSEDES);
    }

    @Test
    void h2AndH4TheRaiseOfAForceIsNoWrite() {
        m2.leader = id(3);
        assertThat(relate(m1.forced().raisedBy(1_000), m2)).isEqualTo(Relation.SUPERSEDED);
        assertThat(relate(m1, m3.leaderless().at(11))).isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h5CopiesOfDifferentSnapshotsKeepTheirData() {
        assertThat(relate(m2.alone(restore(2, 5)), m1.alone(restore(1, 6)))).isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h6AChangeOfUsersOrOfV2KeysIsAWriteToo() {
        for (WriteCounters writes : List.of(new WriteCounters(10, 2, 0), new WriteCounters(10, 1, 9))) {
            m2.alone(restore(2, 5)).writes = writes;
            assertThat(relate(m2, m1.alone(restore(1, 5)))).isEqualTo(Relation.SUPERSEDES);
        }
    }

    @Test
    void h2AMemberThatWasLeftBehindGivesWayOnlyWithoutAnythingNewer() {
        m2.leaderless().logIndex = 22;
        assertThat(relate(m2, m1.forced())).isEqualTo(Relation.SUPERSEDED);
        m2.appliedAll = false;
        assertThat(relate(m2, m1)).isEqualTo(Relation.DIFFERENT);
        assertThat(relate(m3.leaderless().at(11), m1)).isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h2AnIdleQuorumGivesWayToNewerWritesOnlyBeforeItServes() {
        m2.leaderless().leader = id(3);
        assertThat(relate(m2, m1.forced().at(11))).isEqualTo(Relation.DIFFERENT);
        m2.served = false;
        assertThat(relate(m2, m1)).isEqualTo(Relation.SUPERSEDED);
    }

    @Test
    void h1AMemberDoesNotGiveWayToAClusterThatDoesNotListIt() {
        m1.alone(restore(1, 5)).at(11).listed.put("m2", "http://production:2380");
        assertThat(relate(m2.alone(restore(2, 5)), m1)).isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h4AForcedMemberGivesWayToAQuorumUnlessThatHasOlderDisksOrItHasWrites() {
        m2.leader = id(3);
        assertThat(relate(m1.forced(), m2)).isEqualTo(Relation.SUPERSEDED);
        assertThat(relate(m1, m2.at(9))).isEqualTo(Relation.DIFFERENT);
        assertThat(relate(m1.at(11), m2.at(50))).isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h3AMemberThatHasTakenAWriteKeepsItsDataBesideMoreWrites() {
        assertThat(relate(
                        m2.alone(restore(2, 5)).at(11), m1.alone(restore(1, 5)).at(50)))
                .isEqualTo(Relation.DIFFERENT);
    }

    @Test
    void h7AMajorityPrevailsOverTheLowerId() {
        m2.alone(restore(2, 5)).members.add(voter(3));
        assertThat(relate(m1.alone(restore(1, 5)), m2)).isEqualTo(Relation.SUPERSEDED);
    }

    @Test
    void aLeaderKnowsEveryMemberOfItsHistory() {
        Node m4 = new Node(4);
        m4.members.add(voter(4));
        assertThat(relate(m2, m4)).isEqualTo(Relation.SAME);
        assertThat(relate(m1, m4)).isEqualTo(Relation.DIFFERENT);
    }
}
