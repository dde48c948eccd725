package dev.quoin.server.admission;

import static dev.quoin.server.admission.Node.id;
import static dev.quoin.server.admission.Node.learner;
import static dev.quoin.server.admission.Node.obstacle;
import static dev.quoin.server.admission.Node.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.membership.ClusterMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows V1 to V8 of the package's table. */
class VoteRulesTest {
    private final Node m1 = new Node(1);
    private final Node m2 = new Node(2);
    private final Node m3 = new Node(3);
    private final Node m4 = new Node(4).listing(1, 2, 3, 4);

    private void addLearner(ClusterMember learner) {
        Stream.of(m1, m2, m3, m4).forEach(node -> node.members.add(learner));
    }

    private static long removed(Step step) {
        return step instanceof Step.Remove removal ? removal.member().id() : 0;
    }

    @Test
    void v1RefusesANewcomerThatItsOwnEntryDoesNotLeadTo() {
        m4.empty().listed.put("m4", "http://mistyped:2380");
        assertThat(m1.askedBy(m4, m2, m3).problem()).isEqualTo("m1 cannot reach this member at http://mistyped:2380");
    }

    @Test
    void v1WithAuthenticationAddsOnlyWhomTheMajorityListsOrWhoHasACertificate() {
        m1.with(Fact.ROOM_FOR_LEARNER, Fact.AUTHENTICATES);
        assertThat(m1.askedBy(m4.empty(), m2, m3).problem()).contains("--members that has m4=http://m4:2380");
        assertThat(obstacle(m1.listing(1, 2, 3, 4).askedBy(m4, m2, m3))).isEqualTo(Obstacle.NOT_TRUSTED);
        assertThat(m1.askedBy(m4, m2.listing(1, 2, 3, 4), m3)).isInstanceOf(Step.Add.class);
        assertThat(m1.listing(1, 2, 3).with(Fact.NEWCOMER_CERTIFIED).askedBy(m4, m2, m3))
                .isInstanceOf(Step.Add.class);
    }

    @Test
    void v1WithAuthenticationAListedNameAtAnotherUrlIsNotEnough() {
        m1.with(Fact.ROOM_FOR_LEARNER, Fact.AUTHENTICATES).silentFor(3, 60);
        m4.empty().listing(1, 2).name = "m3";
        m4.listed.put("m3", url(4));
        assertThat(obstacle(m1.askedBy(m4, m2))).isEqualTo(Obstacle.NOT_TRUSTED);
    }

    @Test
    void v1RefusesARequestThatTheProcessAtTheListedUrlContradicts() {
        m1.with(Fact.ROOM_FOR_LEARNER, Fact.AUTHENTICATES);
        PeerState listed = m3.empty().state();
        m3.url = url(4);
        String json = m3.state().json(false).replace("" + url(4).hashCode(), "" + listed.process());
        PeerState claim = PeerState.parse(json.getBytes(UTF_8)).orElseThrow();
        m1.moreAnswers.add(new Answer(url(3), Kind.STATE, listed, ""));
        m1.moreAnswers.add(new Answer(url(4), Kind.STATE, claim, ""));
        View seen = m1.view(null, m2);
        List<Answer> answers =
                Stream.concat(seen.answers().stream(), m1.moreAnswers.stream()).toList();
        View view = new View(seen.mode(), seen.own(), seen.facts(), answers, seen.links(), List.of(), List.of(), claim);
        assertThat(obstacle(Planner.next(view))).isEqualTo(Obstacle.UNREACHABLE);
    }

    @Test
    void v2ReplacesAFormerSelfAtOnceButOnlyWithAMajority() {
        assertThat(removed(m1.askedBy(m3.empty(), m2))).isEqualTo(id(3));
        m1.with(Fact.ROOM_FOR_LEARNER);
        assertThat(((Step.Add) m1.askedBy(m3, m2.listing(1, 2))).member().peerUrls())
                .containsExactly("http://m3:02380");
    }

    @Test
    void v2ReplacesAVoterWithOnlyTheNameAfterThirtySeconds() {
        m3.empty().url = url(4);
        Stream.of(m1, m2, m3).forEach(node -> node.listed.put("m3", url(4)));
        assertThat(removed(m1.silentFor(3, 29).askedBy(m3, m2))).isZero();
        assertThat(removed(m1.silentFor(3, 30).askedBy(m3, m2))).isEqualTo(id(3));
    }

    @Test
    void v3RemovesAVoterThatTheMajorityDoesNotListWhenItAgreesOrIsSilent() {
        m1.listing(1, 2);
        assertThat(removed(m1.silentFor(3, 30).next(m2))).isZero();
        m2.listing(1, 2);
        assertThat(removed(m1.next(m2))).isEqualTo(id(3));
        assertThat(removed(m1.next(m2, m3))).isZero();
        assertThat(removed(m1.silentFor(3, 29).next(m2))).isZero();
        assertThat(removed(m1.next(m2, m3.listing(1, 2)))).isEqualTo(id(3));
    }

    @Test
    void v3RemovesNobodyUnlessTheOthersAreAQuorum() {
        assertThat(m1.listing(1, 2).next(m3.listing(1, 2))).isEqualTo(new Step.Serve());
    }

    @Test
    void v3AVoterWithoutAListAgreesToNoRemoval() {
        assertThat(m1.listing(1, 2).silentFor(3, 30).next(m2.listing())).isEqualTo(new Step.Serve());
    }

    @Test
    void v4RemovesASilentLearnerUnlessAnOperatorHasAddedIt() {
        addLearner(learner(4));
        assertThat(removed(m1.silentFor(4, 30).next(m2, m3))).isEqualTo(id(4));
        assertThat(removed(m1.next(m2, m3, m4))).isZero();
        m1.members.set(3, new ClusterMember(4, List.of(url(4)), true, "m4", List.of()));
        m1.silences.put(4L, m1.silences.get(id(4)));
        assertThat(removed(m1.next(m2, m3))).isZero();
    }

    @Test
    void v4WithAuthenticationRemovesAnUnlistedLearnerWithoutACertificate() {
        addLearner(learner(4));
        assertThat(removed(m1.with(Fact.AUTHENTICATES).next(m2, m3, m4))).isZero();
        m1.withoutCertificate.add(id(4));
        assertThat(removed(m1.next(m2, m3, m4))).isEqualTo(id(4));
        assertThat(removed(m1.listing(1, 2, 3, 4).next(m2, m4)))
                .as("the silent voter may list it")
                .isZero();
        m1.listing(1, 2, 3).facts.remove(Fact.AUTHENTICATES);
        assertThat(removed(m1.next(m2, m3, m4))).isZero();
    }

    @Test
    void v5PromotesALearnerOnlyWhenAMajorityListsItsNameAndUrl() {
        addLearner(learner(4));
        assertThat(obstacle(m1.listing(1, 2, 3, 4).askedBy(m4, m2, m3))).isEqualTo(Obstacle.NO_MAJORITY);
        m2.listed.put("m4", url(5));
        assertThat(obstacle(m1.askedBy(m4, m2, m3))).isEqualTo(Obstacle.NO_MAJORITY);
        assertThat(m1.askedBy(m4, m2.listing(1, 2, 3, 4), m3)).isEqualTo(new Step.Promote(learner(4)));
    }

    @Test
    void v5GivesNoSecondVoteToAName() {
        m4.name = "m3";
        addLearner(new ClusterMember(id(4), List.of(url(4)), true, "m3", List.of()));
        Stream.of(m1, m2, m4).forEach(node -> node.listing(1, 2).listed.put("m3", url(4)));
        assertThat(obstacle(m1.askedBy(m4, m2, m3))).isEqualTo(Obstacle.NOT_REPLACED);
    }

    @Test
    void v6LetsALearnerGoFirstThatIsAboutToVote() {
        addLearner(learner(4));
        Node m5 = new Node(5).empty().listing(1, 2, 3, 4, 5);
        assertThat(obstacle(m1.listing(1, 2, 3, 4).askedBy(m5, m2.listing(1, 2, 3, 4), m3, m4)))
                .isEqualTo(Obstacle.JOINING_FIRST);
    }

    @Test
    void v7AddsALearnerBeyondTheLimitOnlyWhileAllMembersKnowThatEntry() {
        Node m5 = new Node(5).empty().listing(1, 2, 3, 4, 5);
        assertThat(((Step.Add) new Node(1).with(Fact.ROOM_FOR_LEARNER).askedBy(m5, m2, m3)).beyondLimit())
                .isFalse();
        addLearner(learner(4));
        assertThat(((Step.Add) m1.askedBy(m5, m2, m3, m4)).beyondLimit()).isTrue();
        assertThat(obstacle(m1.askedBy(m5, m2, m4))).isEqualTo(Obstacle.TOO_MANY_LEARNERS);
    }

    @Test
    void v8AddsAListedVoterWhereNoLearnerCanBeAddedAndTheQuorumStaysAsLarge() {
        m4.id = 4;
        addLearner(new ClusterMember(4, List.of(url(4)), true, "m4", List.of()));
        Stream.of(m1, m2, m4).forEach(node -> node.members.removeIf(member -> member.id() == id(3)));
        assertThat(((Step.Add) m1.askedBy(m3.empty(), m2, m4)).member().learner())
                .isTrue();
        assertThat(((Step.Add) m1.askedBy(m3, m2)).member().learner()).isFalse();
        assertThat(obstacle(m1.askedBy(m3, m2.listing(1, 2)))).isEqualTo(Obstacle.TOO_MANY_LEARNERS);

        m3.name = "m2";
        Stream.of(m1, m2, m3).forEach(node -> node.listing(1).listed.put("m2", url(3)));
        assertThat(obstacle(m1.askedBy(m3, m2))).as("a voter has its name").isEqualTo(Obstacle.TOO_MANY_LEARNERS);
    }
}
