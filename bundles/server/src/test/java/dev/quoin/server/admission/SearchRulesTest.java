package dev.quoin.server.admission;

import static dev.quoin.server.admission.Node.obstacle;
import static dev.quoin.server.admission.Node.url;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rows N1 to N11 of the package's table. */
class SearchRulesTest {
    private final Node m1 = new Node(1);
    private final Node m2 = new Node(2);
    private final Node m3 = new Node(3);

    @Test
    void n1WaitsWhileAnotherProcessHasItsName() {
        Node second = new Node(3).empty();
        second.url = url(4);
        assertThat(obstacle(second.next(m1, m2, m3))).isEqualTo(Obstacle.NAME_IN_USE);
    }

    @Test
    void n2SilenceIsNotEmptinessAndAStrangerIsSilence() {
        assertThat(m1.empty().next(m2.empty()).problem()).contains("m3 at http://m3:2380: timed out");
        m3.empty().name = "m2";
        assertThat(m1.next(m2, m3).problem()).contains("m3 at http://m3:2380: its name is \"m2\"");
        m3.name = "m3";
        m3.token = "other";
        assertThat(m1.next(m2, m3).problem()).contains("another --initial-cluster-token");
    }

    @Test
    void n3FoundsNoClusterBesideDataThatWasSetAside() {
        assertThat(m1.empty()
                        .with(Fact.HAS_SET_ASIDE)
                        .next(m2.empty(), m3.empty())
                        .problem())
                .contains("/data/member.set-aside");
    }

    @Test
    void n3FoundsNoClusterWhileAMemberWithDataListsItAndCalls() {
        m1.empty().listing(1).callers.add(m2.state());
        assertThat(m1.next().problem()).contains("m2 at http://m2:2380", "'touch /data/force-new-cluster' on m2");
        m1.callers.set(0, m2.forced().state());
        assertThat(obstacle(m1.next())).isEqualTo(Obstacle.CALLED);
        m1.callers.set(0, m2.alone().state());
        assertThat(m1.next()).as("that cluster only lists it").isInstanceOf(Step.Begin.class);
    }

    @Test
    void n3FoundsAnExpectedClusterOnlyIfOneMemberWasToldTo() {
        m1.empty().with(Fact.EXPECTS_CLUSTER);
        assertThat(m1.next(m2.empty(), m3.empty()).problem())
                .contains("restore a backup", "'quoin bootstrap --data-dir /data/' on m1");
        m3.mayBootstrap = true;
        assertThat(m1.next(m2, m3)).isInstanceOf(Step.Propose.class);
        assertThat(m3.with(Fact.EXPECTS_CLUSTER).next(m1, m2)).isInstanceOf(Step.Propose.class);
        assertThat(obstacle(m3.next(m1))).isEqualTo(Obstacle.LISTED_MEMBER_SILENT);
    }

    @Test
    void n9NamesNoForceWhileAMajorityOfTheVotersRun() {
        assertThat(obstacle(m3.empty().next(m1.leaderless(), m2.leaderless()))).isEqualTo(Obstacle.ELECTION);
        assertThat(obstacle(m3.next(m1))).isEqualTo(Obstacle.LOST_QUORUM);
    }

    @Test
    void n4BeginsWhenAllProposeTheSameCluster() {
        Step.Propose proposal = (Step.Propose) m1.empty().next(m2.empty(), m3.empty());
        m2.clusterId = proposal.clusterId();
        assertThat(m1.next(m2, m3).problem()).contains("lacks the consent of m3");
        m3.clusterId = proposal.clusterId();
        assertThat(((Step.Begin) m1.next(m2, m3)).place().founds()).isTrue();
    }

    @Test
    void n5WaitsBetweenTwoHistoriesUnlessAForceHasChosenOne() {
        assertThat(obstacle(m3.empty().next(m1.forced(), new Node(2).forced()))).isEqualTo(Obstacle.TWO_HISTORIES);
        assertThat(m3.next(m1, m2.leaderless())).isEqualTo(new Step.AskToJoin(url(1), "it has asked to be added"));
    }

    @Test
    void n6DrawsAnotherIdAfterItsRemoval() {
        m1.removal = Removal.REPLACED;
        assertThat(m3.empty().next(m1, m2)).isInstanceOf(Step.DrawId.class);
    }

    @Test
    void n7RefusesAClusterOfAHigherVersion() {
        m1.version = "3.6.0";
        assertThat(m3.empty().next(m1)).isInstanceOf(Step.Refuse.class);
    }

    @Test
    void n8BeginsOnceTheClusterHasItsId() {
        ClusterMember entry = new ClusterMember(m3.empty().id, List.of(url(3)), true, "m3", List.of());
        m1.members.set(2, entry);
        assertThat(((Step.Begin) m3.next(m1, m2)).place().cluster().members()).contains(entry);
        m1.founders = List.of(entry);
        assertThat(((Step.Begin) m3.next(m1, m2)).place().founds()).isTrue();
    }

    @Test
    void n9NamesTheSurvivorWithTheNewestDataInACommandThatAShellTakes() {
        m2.directory = "/my data";
        List.of(m1, m2).forEach(survivor -> survivor.members.addAll(List.of(Node.voter(4), Node.voter(5))));
        assertThat(m3.empty().next(m1.leaderless(), m2.leaderless().at(11)).problem())
                .contains(
                        "touch '/my data/force-new-cluster'' on m2,",
                        "m1 at http://m1:2380 with cluster ID 7 and revision 10");
    }

    @Test
    void n10DoesNotJoinAClusterOfWhichItsListNamesOnlyOne() {
        assertThat(obstacle(new Node(4).empty().listing(1, 4, 5).next(m1))).isEqualTo(Obstacle.NO_QUORUM_LISTED);
    }

    @Test
    void n11AsksTheLeaderToBeAdded() {
        assertThat(m3.empty().next(m1, m2)).isEqualTo(new Step.AskToJoin(url(1), "it has asked to be added"));
    }
}
