package dev.quoin.common.admission;

import static dev.quoin.common.admission.AdmissionPlanner.DOWN_AFTER;
import static dev.quoin.common.admission.AdmissionPlanner.LOST_AFTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.admission.AdmissionPlanner.Add;
import dev.quoin.common.admission.AdmissionPlanner.Member;
import dev.quoin.common.admission.AdmissionPlanner.Obstacle;
import dev.quoin.common.admission.AdmissionPlanner.RemoveLearner;
import dev.quoin.common.admission.AdmissionPlanner.Replace;
import dev.quoin.common.admission.AdmissionPlanner.Wait;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionPlannerTest {
    private static final Member VOTER = new Member(1, "a", List.of("http://a:1"), false, false);

    private static AdmissionPlanner newcomer(String name, String url, boolean replaces) {
        return new AdmissionPlanner(name, List.of(url), replaces);
    }

    @Test
    void waitsLongestForAFormerSelfThatMayOnlyBeRestarting() {
        List<Member> members = List.of(VOTER);
        assertThat(newcomer("a", "http://a:1", false).plan(members, true)).isEqualTo(new Replace(VOTER, Duration.ZERO));
        assertThat(newcomer("a", "http://b:1", false).plan(members, true)).isEqualTo(new Replace(VOTER, LOST_AFTER));
        assertThat(newcomer("a", "http://b:1", true).plan(members, true)).isEqualTo(new Replace(VOTER, DOWN_AFTER));
    }

    @Test
    void neverRemovesAVoterOfAnotherName() {
        assertThat(newcomer("b", "http://a:1", true).plan(List.of(VOTER), true))
                .isEqualTo(new Wait(Obstacle.PEER_URL_TAKEN, List.of(VOTER)));
    }

    @Test
    void removesOnlyALearnerThatJoinedByItselfAndIsInTheWay() {
        Member added = new Member(2, "", List.of("http://c:1"), true, false);
        Member joined = new Member(3, "d", List.of("http://d:1"), true, true);
        AdmissionPlanner planner = newcomer("b", "http://b:1", false);
        assertThat(planner.plan(List.of(VOTER, joined), true)).isEqualTo(new Add());
        assertThat(planner.plan(List.of(VOTER, added), false))
                .isEqualTo(new Wait(Obstacle.TOO_MANY_LEARNERS, List.of(added)));
        assertThat(planner.plan(List.of(VOTER, added, joined), false)).isEqualTo(new RemoveLearner(joined, LOST_AFTER));
    }

    @Test
    void aSilenceEndsWithAnAnswerOrWhenNobodyAsks() {
        Silences silences = new Silences(Duration.ofNanos(10));
        assertThat(silences.silent(1, 100)).isZero();
        assertThat(silences.silent(1, 110)).hasNanos(10);
        assertThat(silences.silent(1, 121)).isZero();
        silences.answered(1);
        assertThat(silences.silent(1, 122)).isZero();
    }
}
