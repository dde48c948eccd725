package dev.quoin.server.admission;

import static dev.quoin.server.admission.Node.id;
import static dev.quoin.server.admission.Node.learner;
import static dev.quoin.server.admission.Node.obstacle;
import static dev.quoin.server.admission.Node.restore;
import static dev.quoin.server.admission.Node.url;
import static dev.quoin.server.admission.Node.voter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.PeerState.Phase;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.Removal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows D1 to D20 of the package's table. */
class PlannerTest {
    private final Node m1 = new Node(1);
    private final Node m2 = new Node(2);
    private final Node m3 = new Node(3);
    private final Node m4 = new Node(4).listing(1, 2, 3, 4);

    private void addLearner() {
        Stream.of(m1, m2, m3, m4).forEach(node -> node.members.add(learner(4)));
    }

    @Test
    void d1ARestoredMemberGivesWayToTheClusterThatBeganWithItsSnapshot() {
        m1.forks = m3.forks = List.of(restore(1, 5));
        assertThat(m3.with(Fact.JUST_RESTORED).next(m1)).isInstanceOf(Step.SetAside.class);
    }

    @Test
    void d2ARestoredMemberDoesNotStartBesideOtherDataWithItsIds() {
        m3.leaderless().with(Fact.JUST_RESTORED).forks = List.of(restore(1, 5));
        m1.removal = Removal.REPLACED;
        Step step = m3.next(m1.at(50));
        assertThat(step).isInstanceOf(Step.Refuse.class);
        assertThat(step.problem())
                .contains(
                        "m3 at http://m3:2380 with cluster ID 7 and revision 10",
                        "m1 at http://m1:2380 with cluster ID 7 and revision 50");
    }

    @Test
    void d3AnOutdatedLogIsSetAsideOnlyIfTheMemberMayJoinAgain() {
        assertThat(m2.with(Fact.LOG_OUTDATED).next()).isInstanceOf(Step.SetAside.class);
        m2.listing().mode = Mode.JOIN;
        assertThat(m2.next()).isNotInstanceOf(Step.SetAside.class);
        assertThat(m2.with(Fact.HAS_JOIN_REPLACE).next()).isInstanceOf(Step.SetAside.class);
    }

    @Test
    void d4OnlyASingleVoterWithoutAListGivesWayToAnotherLeader() {
        m1.listing().with(Fact.OTHER_LEADER).mode = Mode.FLAGS;
        assertThat(m1.next()).isEqualTo(new Step.Serve());
        assertThat(m1.alone().next()).isInstanceOf(Step.SetAside.class);
    }

    @Test
    void d4AnyMemberOfAnotherHistoryIsEnoughBeforeTheFirstWrite() {
        m1.alone().listing().with(Fact.OTHER_MEMBER).mode = Mode.FLAGS;
        assertThat(m1.next()).isEqualTo(new Step.Serve());
        assertThat(m1.at(1).next()).isInstanceOf(Step.SetAside.class);
        m1.leaderless().caughtUp = false;
        m1.leader = m1.id;
        assertThat(m1.next()).as("it still replays its log").isNotInstanceOf(Step.SetAside.class);
    }

    @Test
    void d5AMemberThatHasLeftJoinsAgainOnlyWithJoinReplace() {
        assertThat(m2.with(Fact.REMOVED, Fact.LEAVING).next()).isInstanceOf(Step.Stop.class);
        assertThat(m2.with(Fact.HAS_JOIN_REPLACE).next()).isEqualTo(new Step.SetAside("left"));
        m3.listing().with(Fact.REMOVED, Fact.JOINING, Fact.HAS_JOIN_REPLACE).mode = Mode.JOIN;
        assertThat(m3.next()).isInstanceOf(Step.Stop.class);
        m3.leaderless().caughtUp = false;
        assertThat(m3.next()).isInstanceOf(Step.SetAside.class);
    }

    @Test
    void d6AListedMemberThatTheClusterHasRemovedJoinsAgainUnlessAQuorumCountsOnIt() {
        m1.removal = Removal.REPLACED;
        assertThat(m3.next(m1)).isEqualTo(new Step.Serve());
        assertThat(m3.with(Fact.NO_QUORUM).next(m1)).isInstanceOf(Step.SetAside.class);
    }

    @Test
    void d7ARemovedMemberSaysWhy() {
        m1.removal = Removal.REQUESTED;
        assertThat(m3.leaderless().next(m1).problem()).contains("a client has asked");
        m1.removal = Removal.REPLACED;
        assertThat(m3.listing(1, 2).next(m1)).isEqualTo(new Step.Stop("--members no longer lists its name"));
        m3.listing().mode = Mode.FLAGS;
        assertThat(m3.next(m1).problem()).contains("it was silent, and the others' --members lacks its name");
    }

    @Test
    void d7TakesEtcdAtItsWord() {
        m3.leaderless().moreAnswers.add(new Answer(url(1), Kind.NO_STATE, null, ""));
        assertThat(m3.next()).isNotInstanceOf(Step.Stop.class);
        assertThat(m3.with(Fact.REFUSED).next()).isInstanceOf(Step.Stop.class);
    }

    @Test
    void d8OfTwoCopiesExactlyOneStartsAgainAndIsSetAside() {
        m2.id = m1.id;
        assertThat(m1.next(m2, m3)).isNotInstanceOf(Step.Refuse.class);
        assertThat(m2.next(m1, m3)).isInstanceOf(Step.Refuse.class);
        assertThat(m2.with(Fact.BEFORE_RAFT).next(m1, m3)).isInstanceOf(Step.SetAside.class);
        m2.logIndex++;
        assertThat(m2.next(m1, m3)).isNotInstanceOf(Step.SetAside.class);
        assertThat(m1.next(m2, m3)).isInstanceOf(Step.Refuse.class);
    }

    @Test
    void d8AnotherRestoreWithTheSameNameAndIdsIsNoCopy() {
        Node stranger = new Node(1).alone(restore(2, 5)).listing(1).at(30);
        m1.alone(restore(1, 5)).listing(1).at(11).with(Fact.BEFORE_RAFT).url = url(4);
        assertThat(m1.next(stranger)).isNotInstanceOf(Step.SetAside.class);
        stranger.forks = m1.forks;
        assertThat(m1.next(stranger)).isInstanceOf(Step.SetAside.class);
        stranger.token = "other";
        assertThat(m1.next(stranger)).isNotInstanceOf(Step.SetAside.class);
    }

    @Test
    void d9ContinuesAloneOnlyIfNoLeaderIsFound() {
        assertThat(m2.with(Fact.FORCE_REQUESTED).next()).isInstanceOf(Step.DropForce.class);
        assertThat(m2.with(Fact.NO_QUORUM).next(m1)).isInstanceOf(Step.DropForce.class);
        assertThat(m2.next()).isInstanceOf(Step.Force.class);
        assertThat(m2.with(Fact.NOTHING_APPLIED).next()).isInstanceOf(Step.DropForce.class);
    }

    @Test
    void d10StopsServingBeforeItGivesWay() {
        m1.alone(restore(1, 5));
        assertThat(m2.alone(restore(2, 5)).next(m1)).isInstanceOf(Step.StandApart.class);
        assertThat(m2.with(Fact.QUIET).next(m1)).isInstanceOf(Step.SetAside.class);
        m2.appliedAll = false;
        assertThat(m2.next(m1)).isInstanceOf(Step.StandApart.class);
    }

    @Test
    void d10YieldsToTheFollowersOfItsFormerSelfOnlyBeforeItsFirstWrite() {
        m1.alone().listing(1).clusterId = 8;
        m1.callers.add(m2.state());
        assertThat(m1.next()).isEqualTo(new Step.Serve());
        assertThat(m1.at(1).next()).isInstanceOf(Step.StandApart.class);
        assertThat(m1.with(Fact.QUIET).next()).isInstanceOf(Step.SetAside.class);
        m1.appliedAll = false;
        assertThat(m1.next()).isInstanceOf(Step.StandApart.class);
        m1.callers.set(0, m2.alone().state());
        assertThat(m1.next()).as("that cluster only lists it").isEqualTo(new Step.Serve());
    }

    @Test
    void d11StandsApartAndShowsBothSidesAlsoWhileTheOtherIsSilent() {
        m2.alone().at(50).clusterId = 8;
        m2.directory = "/var/m2";
        assertThat(m1.alone().next(m2).problem())
                .contains(
                        "m1 at http://m1:2380 with cluster ID 7 and revision 10",
                        "m2 at http://m2:2380 with cluster ID 8 and revision 50",
                        "'echo given-up > /data/member/snap/departure'",
                        "'echo given-up > /var/m2/member/snap/departure' on m2");
        m1.apartFrom.add(m2.state());
        assertThat(m1.next()).isInstanceOf(Step.StandApart.class);
        assertThat(m1.next(m2.empty())).isEqualTo(new Step.Serve());
    }

    @Test
    void d11TheWinnerOfTwoRestoresAsksNobodyToGiveUpData() {
        assertThat(m1.alone(restore(1, 5)).next(m2.alone(restore(2, 5))).problem())
                .contains("by themselves")
                .doesNotContain("given-up");
        m1.apartFrom.add(m2.state());
        assertThat(m1.next()).isEqualTo(new Step.Serve());
    }

    @Test
    void d11AForcedMemberGoesOnAdmitting() {
        assertThat(((Step.StandApart) m1.forced().next(m2.leaderless().at(11))).meanwhile())
                .isEqualTo(new Step.Serve());
        assertThat(((Step.StandApart) m1.at(11).next(new Node(2).forced().at(12))).meanwhile())
                .isNull();
    }

    @Test
    void d11AMemberWhoseLeaderHasAMajorityServesWhateverAThirdProcessSays() {
        m3.alone().clusterId = 8;
        assertThat(m2.next(m1, m3)).isEqualTo(new Step.Serve());
        assertThat(m2.next(m3)).isNotInstanceOf(Step.StandApart.class);
        assertThat(Advice.warning(m2.view(null, m1, m3))).isEqualTo("the data of m3 is of another cluster");
        m3.name = "m2";
        assertThat(Advice.warning(m1.view(null, m2, m3))).isEmpty();
    }

    @Test
    void d12AMinorityOfTheListAsksBeforeItServes() {
        m1.facts.clear();
        assertThat(m1.next(m2)).isEqualTo(new Step.Serve());
        assertThat(obstacle(m1.alone().next())).isEqualTo(Obstacle.NOT_ASKED);
    }

    @Test
    void d13NamesTheForceOnlyIfAVoterMayBeGoneForGood() {
        assertThat(obstacle(m1.leaderless().next())).isNotEqualTo(Obstacle.LOST_QUORUM);
        assertThat(m1.next(m2.empty()).problem()).contains("no data on m2", "'touch /data/force-new-cluster' on m1");
        assertThat(m1.listing(1).next().problem())
                .contains("is silent and not listed", "'touch /data/force-new-cluster'");
    }

    @Test
    void d13NamesNoForceWhileAMajorityOfTheVotersRun() {
        Node founder = new Node(3).empty();
        founder.id = m3.id;
        assertThat(m1.leaderless().next(founder).problem())
                .as("a slow first start")
                .doesNotContain("force");
        assertThat(m1.next(m2.leaderless(), m3.empty()).problem())
                .as("an election beside one lost disk")
                .doesNotContain("force");
        m1.members.clear();
        assertThat(m1.next(founder).problem()).as("before the first entry").doesNotContain("force");
    }

    @Test
    void d14AnnouncesItsUrlInASpellingThatNobodyHas() {
        m3.url = url(4);
        Step.Announce step = (Step.Announce) m3.next(m1, m2);
        assertThat(step.entry().peerUrls()).containsExactly(url(4));
        assertThat(step.witnesses()).containsExactly(url(1), url(2));
        m3.url = url(2);
        assertThat(((Step.Announce) m3.next(m1)).entry().peerUrls()).containsExactly("http://m2:02380");
        m3.url = "http://localhost:2380";
        assertThat(obstacle(m3.next(m1, m2))).isEqualTo(Obstacle.UNUSABLE_URL);
    }

    @Test
    void d15WaitsUntilItHasCaughtUpAndIsReached() {
        assertThat(obstacle(m2.next())).isEqualTo(Obstacle.NOT_REACHED);
        m2.phase = Phase.RUNNING;
        m2.caughtUp = false;
        assertThat(obstacle(m2.next(m1, m3))).isEqualTo(Obstacle.NOT_CAUGHT_UP);
    }

    @Test
    void d16ALearnerThatOnlyListsItselfIsReadyAndPrintsTheCommand() {
        addLearner();
        assertThat(m4.next(m1.listing(1, 2, 3, 4), m2)).isEqualTo(new Step.Serve());
        assertThat(Advice.warning(m4.view(null, m1, m2)))
                .contains("'etcdctl --endpoints http://m1:2379,http://m2:2379 member promote " + Long.toHexString(id(4))
                        + "'");
    }

    @Test
    void d16TheVotersNameALearnerThatHasJoinedAlthoughTheyDoNotListIt() {
        addLearner();
        assertThat(Advice.warning(m1.view(null, m2, m3, m4)))
                .contains("(m4, ", "has a copy of the data", "member remove " + Long.toHexString(id(4)) + "'");
        assertThat(Advice.warning(m1.listing(1, 2, 3, 4).view(null, m2.listing(1, 2, 3, 4), m3, m4)))
                .isEmpty();
    }

    @Test
    void d17ALearnerWaitsWhileTheQuorumWouldDependOnIt() {
        addLearner();
        assertThat(obstacle(m4.next(m1.listing(1, 2, 3, 4), m2.listing(1, 2, 3, 4))))
                .isEqualTo(Obstacle.VOTERS_ABSENT);
        assertThat(m4.next(m1.listing(1, 2, 3, 4), m2.listing(1, 2, 3, 4)).problem())
                .contains("waits for its promotion");
        assertThat(m4.with(Fact.WAS_READY).next(m1, m2)).isEqualTo(new Step.Serve());
    }

    @Test
    void d18ALearnerAsksForItsVoteAndIsNotReadyUnlessItWas() {
        addLearner();
        assertThat(m4.next(m1.listing(1, 2, 3, 4), m2.listing(1, 2, 3, 4), m3).problem())
                .contains("waits for its promotion");
        assertThat(m4.with(Fact.WAS_READY).next(m1, m2, m3)).isEqualTo(new Step.AskToJoin(url(1), ""));
        m4.listing().mode = Mode.JOIN;
        m4.leader = id(2);
        assertThat(((Step.AskAsClient) m4.next(m1, m2, m3)).urls())
                .containsExactly("http://m2:2379", "http://m1:2379", "http://m3:2379");
    }

    @Test
    void d19ALeaderThatHasToGoRemovesTheOthersAndThenHandsOver() {
        Stream.of(m1, m2, m3).forEach(node -> node.listing(3));
        assertThat(((Step.Remove) m1.next(m2, m3)).member()).isEqualTo(voter(2));
        assertThat(m2.next(m1, m3)).isEqualTo(new Step.Serve());
        m1.members.remove(voter(2));
        assertThat(m1.next(m3)).isInstanceOf(Step.HandOver.class);
    }

    @Test
    void d20AHealthyMemberDoesNothing() {
        assertThat(m1.next(m2, m3)).isEqualTo(new Step.Serve());
        assertThat(Advice.warning(m1.view(null, m2, m3))).isEmpty();
    }
}
