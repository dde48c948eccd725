package dev.quoin.server.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.SoftState;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RenewalsTest {

    private static final long LEASE = 7;

    private final ManualClock clock = new ManualClock();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final ReadIndexes reads = new ReadIndexes(
            scripted.loop,
            new AppliedIndex(1),
            new RequestIds(ScriptedLoop.ID, 0),
            clock,
            7_000,
            new RecordingMeters());
    private final LessorTerm primacy = new LessorTerm();
    private final List<String> answers = new ArrayList<>();
    private final FakeMembers members = new FakeMembers().voters(1, 2).version("3.4.0");
    private final Proposals proposals =
            new Proposing(scripted, members.membership, clock, new RecordingMeters()).proposals;
    private LeaseCheckpoints checkpoints;
    private KeyValueState state;
    private Renewals renewals;

    @BeforeEach
    void lead() throws Exception {
        state = new KeyValueState(clock);
        state.keyValues.lessor().promote(0);
        primacy.gained(2);
        state.keyValues.lessor().grant(state.store.begin(), LEASE, 10);
        checkpoints = new LeaseCheckpoints(() -> state.keyValues.lessor(), proposals, true);
        renewals = new Renewals(() -> state.keyValues.lessor(), primacy, reads, checkpoints, clock);
        scripted.raft.state = new SoftState(ScriptedLoop.ID, RaftRole.LEADER);
        scripted.leads(ScriptedLoop.ID);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
        state.close();
    }

    @Test
    void promisesNothingBeforeTheClusterHasConfirmedThatThisMemberLeads() throws Exception {
        clock.pass(Duration.ofSeconds(9));
        renew(LEASE);
        assertThat(answers).isEmpty();
        confirm();
        assertThat(answers).containsExactly("10 s");
        assertThat(Objects.requireNonNull(state.keyValues.lessor().lookup(LEASE))
                        .remainingSeconds())
                .as("renewed when it was asked for, not when that was confirmed")
                .isEqualTo(10);
    }

    @Test
    void doesNotEvenSayWithoutConfirmationThatThereIsNoSuchLease() throws Exception {
        renew(99);
        assertThat(answers).isEmpty();
        confirm();
        assertThat(answers).containsExactly("0 s");
    }

    @Test
    void promisesNothingForALeaseThatAnEarlierLeaderHadRevoked() throws Exception {
        renew(LEASE);
        state.keyValues.lessor().revoke(state.store.begin(), state.keyValues, LEASE);
        confirm();
        assertThat(answers).containsExactly("0 s");
    }

    @Test
    void promisesNothingWhereAnotherLeads() throws Exception {
        renew(LEASE);
        primacy.lost();
        scripted.leads(2);
        reads.leaderChanged();
        assertThat(answers).isEmpty();
        confirm();
        assertThat(answers).containsExactly(EtcdError.LEADER_CHANGED.text());
    }

    @Test
    void whoLedAgainMeanwhilePromisesNothingOfWhatItFoundBefore() throws Exception {
        renew(LEASE);
        primacy.lost();
        primacy.gained(4);
        confirm();
        assertThat(answers).containsExactly(EtcdError.LEADER_CHANGED.text());
    }

    @Test
    void promisesNothingWhereNoQuorumAnswers() throws Exception {
        renew(LEASE);
        scripted.settle();
        clock.pass(Duration.ofSeconds(8));
        reads.poll();
        assertThat(answers).containsExactly(EtcdError.TIMEOUT.text());
    }

    @Test
    void whoAloneIsTheClusterNeedsToAskNobody() throws Exception {
        scripted.raft.alone = true;
        scripted.raft.committed = 1;
        scripted.leads(ScriptedLoop.ID);
        renew(LEASE);
        assertThat(answers).containsExactly("10 s");
    }

    @Test
    void answersEachRenewalOnlyOnceTheLogHasClearedTheCheckpoint() throws Exception {
        state.keyValues.lessor().checkpoint(state.store.begin(), LEASE, 3);
        renew(LEASE);
        confirm();
        renew(LEASE);
        confirm();
        assertThat(answers).isEmpty();
        assertThat(proposedSeconds()).containsExactly(0L, 0L);
        proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.NOTHING);
        assertThat(answers).containsExactly("10 s");
    }

    @Test
    void clearsACheckpointThatIsProposedButNotAppliedYet() throws Exception {
        state.keyValues.lessor().grant(state.store.begin(), 8, 900);
        renew(8);
        confirm();
        proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.NOTHING);
        clock.pass(Duration.ofMinutes(5));
        checkpoints.proposeDue(2);
        renew(8);
        confirm();
        assertThat(proposedSeconds()).containsExactly(0L, 600L, 0L);
        assertThat(answers).hasSize(1);
    }

    @Test
    void clearsALongLeaseOnceInATermSinceAnotherMemberMayKnowACheckpoint() throws Exception {
        state.keyValues.lessor().grant(state.store.begin(), 8, 900);
        renew(8);
        confirm();
        assertThat(answers).isEmpty();
        proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.NOTHING);
        renew(8);
        confirm();
        assertThat(answers).containsExactly("900 s", "900 s");
        assertThat(proposedSeconds()).containsExactly(0L);
    }

    @Test
    void renewsALongLeaseInAClusterWhoseVersionHasNoCheckpoints() throws Exception {
        members.version("3.3.0");
        state.keyValues.lessor().grant(state.store.begin(), 8, 900);
        renew(8);
        confirm();
        assertThat(answers).containsExactly("900 s");
    }

    @Test
    void promisesNothingWhereRaftDropsTheClearingEntry() throws Exception {
        state.keyValues.lessor().checkpoint(state.store.begin(), LEASE, 3);
        scripted.raft.dropping = true;
        renew(LEASE);
        confirm();
        scripted.settle();
        assertThat(answers).containsExactly(EtcdError.LEADER_CHANGED.text());
    }

    private List<Long> proposedSeconds() throws Exception {
        return scripted.proposed().stream()
                .map(request -> request.getLeaseCheckpoint().getCheckpoints(0).getRemainingTTL())
                .toList();
    }

    @Test
    void whoIsNoPrimaryHasNothingToConfirm() {
        primacy.lost();
        state.keyValues.lessor().demote();
        assertThat(renewals.renew(LEASE, ttl -> {}, failure -> {})).isNull();
    }

    private void renew(long id) {
        Objects.requireNonNull(
                        renewals.renew(id, ttl -> answers.add(ttl + " s"), failure -> answers.add(failure.text())))
                .run();
    }

    /** A quorum answers the newest question. */
    private void confirm() throws InterruptedException {
        scripted.settle();
        List<byte[]> contexts = scripted.raft.readContexts;
        reads.confirmed(new ReadState(0, contexts.get(contexts.size() - 1)));
    }
}
