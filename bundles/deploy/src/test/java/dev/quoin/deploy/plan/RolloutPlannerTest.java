package dev.quoin.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Peer.Contact;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Progress.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RolloutPlannerTest {
    private static final String DIGEST = "digest";
    private static final List<String> ALL = List.of("a", "b", "c", "d", "e");
    private static final RolloutPlanner.Action WAIT = new RolloutPlanner.Wait("waiting for e, which does not answer");
    private static final RolloutPlanner.Action CHANGE = new RolloutPlanner.TakeTurn(turnOf("a"));

    private final Peer serving = following("a", Phase.PENDING, false);
    private final Peer holdingClients = following("a", Phase.PENDING, true);

    @Test
    void nobodyTakesTheTurnFromAMemberThatMayBeRestarting() {
        assertThat(next(holdingClients, ALL, "e")).isEqualTo(WAIT);
        assertThat(next(serving, List.of("a"), "e")).isEqualTo(WAIT);
    }

    @Test
    void aMemberThatServesWaitsForASilentOneOnlyIfThatHasCheckedTheDeployment() {
        assertThat(next(serving, ALL, "")).isEqualTo(WAIT);
        assertThat(next(serving, List.of("a"), "")).isEqualTo(CHANGE);
    }

    @Test
    void aMemberThatHoldsItsClientsDoesNotWaitForASilentOneWithoutTheTurn() {
        assertThat(next(holdingClients, ALL, "")).isEqualTo(CHANGE);
    }

    @Test
    void anOpenTrialDelaysOnlyTheEndOfItsOwnRollout() {
        assertThat(besideATrialOf(DIGEST, "")).isEqualTo(new RolloutPlanner.Wait(""));
        assertThat(besideATrialOf("earlier", DIGEST)).isEqualTo(new RolloutPlanner.Conclude(Outcome.COMPLETE, ""));
    }

    private static RolloutPlanner.Action besideATrialOf(String digest, String refused) {
        Progress onTrial = new Progress(
                digest, 1, Outcome.ROLLING, "", Phase.DONE, "", false, true, refused, true, 0, false, true, false);
        List<Peer> others = List.of(new Peer("b", "b", false, Contact.FOLLOWS, onTrial));
        return new RolloutPlanner(
                        following("a", Phase.DONE, false), others, "b", ALL, turnOf(""), TurnWatch.Findings.NONE)
                .next();
    }

    @Test
    void aRolloutIsCompleteOnlyWithAQuorumOfVoters() {
        Peer done = following("a", Phase.DONE, false);
        Peer learner = new Peer("l", "l", true, Contact.FOLLOWS, done.progress());
        Peer down = silent("c", Contact.DOWN);
        assertThat(next(done, List.of(following("b", Phase.DONE, false), down, learner)))
                .isEqualTo(new RolloutPlanner.Conclude(Outcome.COMPLETE, ""));
        assertThat(next(done, List.of(silent("b", Contact.DOWN), down, learner)))
                .isInstanceOf(RolloutPlanner.Wait.class);
    }

    @Test
    void aLearnerDoesNotCountTowardsTheQuorumThatAChangeNeeds() {
        Peer done = following("b", Phase.DONE, false);
        Peer learner = new Peer("l", "l", true, Contact.FOLLOWS, done.progress());
        assertThat(next(serving, List.of(done, silent("c", Contact.DOWN), learner)))
                .isEqualTo(new RolloutPlanner.Wait("waiting until the other members are a healthy quorum"));
    }

    @Test
    void oneOfTwoVotersChangesOnlyWhileTheOtherIsUp() {
        assertThat(next(serving, List.of(following("b", Phase.PENDING, false)))).isEqualTo(CHANGE);
        assertThat(next(serving, List.of(silent("b", Contact.DOWN))))
                .isEqualTo(new RolloutPlanner.Wait(RolloutPlanner.NO_QUORUM));
    }

    @Test
    void onlyAReportedFailureCountsTowardsUndoingARollback() {
        assertThat(undoesRollbackBesideABlockedPeer(true)).isTrue();
        assertThat(undoesRollbackBesideABlockedPeer(false)).isFalse();
    }

    private boolean undoesRollbackBesideABlockedPeer(boolean changeFailed) {
        Progress blocked = new Progress(
                DIGEST,
                1,
                Outcome.ROLLING,
                "",
                Phase.BLOCKED,
                "",
                false,
                true,
                "",
                true,
                -1,
                false,
                false,
                changeFailed);
        List<Peer> others =
                List.of(new Peer("b", "b", false, Contact.FOLLOWS, blocked), following("c", Phase.PENDING, false));
        return new RolloutPlanner(serving, others, "b", ALL, turnOf(""), TurnWatch.Findings.NONE)
                .failureUndoesRollback();
    }

    private static RolloutPlanner.Action next(Peer self, List<Peer> others) {
        return new RolloutPlanner(self, others, "b", ALL, turnOf(""), TurnWatch.Findings.NONE).next();
    }

    /** Plans for five voters, so that a quorum remains although the last one does not answer. */
    private static RolloutPlanner.Action next(Peer self, List<String> expected, String turn) {
        List<Peer> others = List.of(
                following("b", Phase.PENDING, false),
                following("c", Phase.PENDING, false),
                following("d", Phase.PENDING, false),
                silent("e", Contact.SUSPECT));
        return new RolloutPlanner(self, others, "b", expected, turnOf(turn), TurnWatch.Findings.NONE).next();
    }

    private static Rollout turnOf(String id) {
        return new Rollout(DIGEST, Outcome.ROLLING, id);
    }

    private static Peer silent(String id, Contact contact) {
        return new Peer(id, id, false, contact, Progress.NONE);
    }

    private static Peer following(String id, Phase phase, boolean holdsClients) {
        return new Peer(
                id,
                id,
                false,
                Contact.FOLLOWS,
                new Progress(
                        DIGEST,
                        1,
                        Outcome.ROLLING,
                        "",
                        phase,
                        "",
                        holdsClients,
                        true,
                        "",
                        true,
                        -1,
                        false,
                        false,
                        false));
    }
}
