package dev.quoin.server.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.SoftState;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpoint;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.config.BoundBacklog;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseExpiryTest {

    private static final String EXPIRED = "etcd_debugging_server_lease_expired_total";
    private static final long DAY_SECONDS = 86_400;
    private static final long TERM = 2;

    private final ManualClock clock = new ManualClock();
    private final RecordingMeters meters = new RecordingMeters();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3);
    private final Proposals proposals = new Proposing(scripted, members.membership, clock, meters).proposals;
    private final ReadIndexes reads = new ReadIndexes(
            scripted.loop, new AppliedIndex(0), new RequestIds(ScriptedLoop.ID, 0), clock, 7_000, meters);
    private final LessorTerm primacy = new LessorTerm();
    private final BoundBacklog backlog = new BoundBacklog();
    private OverdueLeases overdue;
    private KeyValueState state;
    private Lessor lessor;
    private LeaseExpiry expiry;

    @BeforeEach
    void lead() throws Exception {
        state = new KeyValueState(clock);
        lessor = state.keyValues.lessor();
        lessor.promote(0);
        primacy.gained(TERM);
        overdue = new OverdueLeases(() -> lessor, clock);
        expiry = new LeaseExpiry(
                overdue,
                backlog,
                clock,
                primacy,
                proposals,
                reads,
                new LeaseCheckpoints(() -> lessor, proposals, false),
                InternalRaftRequest::newBuilder,
                meters);
        scripted.raft.state = new SoftState(ScriptedLoop.ID, RaftRole.LEADER);
        scripted.leads(ScriptedLoop.ID);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
        state.close();
    }

    @Test
    void revokesWhatHasExpiredOnceItIsConfirmedThatThisMemberLeads() throws Exception {
        grant(7, 10);
        grant(8, 10);
        grant(9, 20);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        assertThat(scripted.proposed()).as("before a quorum has been heard").isEmpty();
        confirm();
        assertThat(scripted.proposed())
                .map(request -> request.getLeaseRevoke().getID())
                .containsExactlyInAnyOrder(7L, 8L);
    }

    @Test
    void aRenewalThatWaitedUnreadKeepsItsLeaseAndTheOthersExpire() throws Exception {
        CompletableFuture<Void> read = new CompletableFuture<>();
        backlog.bind(() -> read);
        grant(7, 10);
        grant(8, 10);
        runFor(20);
        assertThat(scripted.raft.readContexts).isEmpty();
        assertThat(overdue.renew(7)).isEqualTo(10);
        read.complete(null);
        for (int second = 0; second < 12; second++) {
            runFor(1);
            overdue.renew(7);
        }
        assertThat(revoked()).containsOnly(8L);
    }

    @Test
    void oneVeryLateRenewalDelaysOtherLeasesByTwoSeconds() throws Exception {
        grant(7, 10);
        grant(8, 10);
        clock.pass(Duration.ofMinutes(5));
        overdue.renew(7);
        runFor(2);
        assertThat(revoked()).containsExactly(8L);
    }

    @Test
    void portsThatAreNeverReadDelayARevocationByThirtySeconds() throws Exception {
        backlog.bind(CompletableFuture::new);
        grant(7, 10);
        runFor(39);
        assertThat(scripted.raft.readContexts).isEmpty();
        runFor(1);
        assertThat(revoked()).containsExactly(7L);
    }

    @Test
    void leasesOutliveAQueueElsewhereThatDeliversTheirRenewalsEverLater() throws Exception {
        int leases = 100;
        for (int id = 1; id <= leases; id++) {
            grant(id, 5);
        }
        // The queue delivers five renewals in 0.7 s, so the last lease is renewed after 14 s.
        for (int tenth = 1, next = 0; tenth <= 400; tenth++) {
            clock.pass(Duration.ofMillis(100));
            for (int i = 0; i < 5 && tenth % 7 == 0; i++) {
                assertThat(overdue.renew(next++ % leases + 1)).isEqualTo(5);
            }
            if (tenth % 5 == 0) {
                expiry.run();
            }
        }
        scripted.settle();
        assertThat(scripted.raft.readContexts).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 60})
    void renewalsOnTimeDelayNoExpiry(int ttl) throws Exception {
        grant(7, ttl);
        grant(8, ttl);
        // Go's client renews after a third of the time to live, and up to half a second later.
        long intervalMillis = ttl * 1000L / 3 + 500;
        clock.pass(Duration.ofMillis(ttl * 1000L - intervalMillis));
        overdue.renew(7);
        clock.pass(Duration.ofMillis(intervalMillis + 1));
        overdue.renew(7);
        expiry.run();
        assertThat(revoked()).containsExactly(8L);
    }

    @Test
    void clientsThatAreAlwaysLateDelayOtherLeasesOnlyByAsMuch() throws Exception {
        grant(8, 20);
        for (int id = 100; id < 111; id++) {
            grant(id, 5);
        }
        for (int half = 1; half <= 45; half++) {
            clock.pass(Duration.ofMillis(500));
            assertThat(overdue.renew(100 + half % 11)).isEqualTo(5);
            expiry.run();
        }
        assertThat(revoked()).containsExactly(8L);
    }

    @Test
    void aLeaseThatIsBeingRevokedIsNotRenewedButItsSuccessorIs() throws Exception {
        grant(7, 10);
        runFor(11);
        assertThat(overdue.renew(7)).isZero();
        lessor.revoke(state.store.begin(), state.keyValues, 7);
        grant(7, 10);
        assertThat(overdue.renew(7)).isEqualTo(10);
    }

    @Test
    void aLeaseThatWasGrantedAgainDuringTheWaitIsNotRevoked() throws Exception {
        CompletableFuture<Void> read = new CompletableFuture<>();
        backlog.bind(() -> read);
        grant(7, 10);
        runFor(11);
        lessor.revoke(state.store.begin(), state.keyValues, 7);
        grant(7, 10);
        read.complete(null);
        runFor(5);
        assertThat(scripted.raft.readContexts).isEmpty();
    }

    @Test
    void asksNobodyWhereNothingHasExpired() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(9));
        expiry.run();
        scripted.settle();
        assertThat(scripted.raft.readContexts).isEmpty();
    }

    @Test
    void aMemberThatIsNotPrimaryLetsNoLeaseExpire() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        primacy.lost();
        lessor.demote();
        expiry.run();
        scripted.settle();
        assertThat(scripted.raft.readContexts).isEmpty();
    }

    @Test
    void whoTurnsOutNotToLeadAnyMoreRevokesNothing() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        primacy.lost();
        scripted.leads(2);
        confirm();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void whoIsNoPrimaryAnyMoreByTheTimeOfTheAnswerRevokesNothing() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        primacy.lost();
        lessor.demote();
        confirm();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void whatItFoundAsTheLeaderReachesNoOtherLeader() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        scripted.settle();
        scripted.raft.state = new SoftState(2, RaftRole.FOLLOWER);
        confirm();
        assertThat(scripted.proposed()).isEmpty();
        scripted.leads(2);
        proposals.leaderChanged();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void whoLedAgainMeanwhileRevokesNothingOfWhatItFoundBefore() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        primacy.lost();
        lessor.demote();
        lessor.promote(0);
        primacy.gained(TERM + 1);
        confirm();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void aRevocationThatReachesRaftInALaterTermIsDropped() throws Exception {
        primacy.gained(TERM - 1);
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        confirm();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void revokesNothingWhereNoQuorumAnswers() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        clock.pass(Duration.ofSeconds(8));
        reads.poll();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void countsALeaseOnceItsRevocationIsApplied() throws Exception {
        grant(7, 10);
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        confirm();
        assertThat(meters.count(EXPIRED)).isZero();
        InternalRaftRequest revoke = scripted.proposed().get(0);
        proposals.answer(revoke.getHeader().getID(), Outcome.NOTHING);
        assertThat(meters.count(EXPIRED)).isEqualTo(1);
    }

    @Test
    void revokesABoundedNumberAtATimeAndTheRestLater() throws Exception {
        for (int id = 1; id <= 510; id++) {
            grant(id, 10);
        }
        clock.pass(Duration.ofSeconds(11));
        expiry.run();
        confirm();
        assertThat(scripted.proposed()).hasSize(500);
        expiry.run();
        confirm();
        assertThat(scripted.proposed()).hasSize(510).doesNotHaveDuplicates();
    }

    @Test
    void checkpointsLongLeasesInOneRequestWhereThatIsAskedFor() throws Exception {
        members.version("3.4.0");
        LeaseExpiry checkpointing = new LeaseExpiry(
                overdue,
                backlog,
                clock,
                primacy,
                proposals,
                reads,
                new LeaseCheckpoints(() -> lessor, proposals, true),
                InternalRaftRequest::newBuilder,
                meters);
        grant(7, DAY_SECONDS);
        grant(8, DAY_SECONDS);
        clock.pass(Duration.ofMinutes(6));
        expiry.run();
        assertThat(scripted.proposed()).as("not asked for").isEmpty();
        checkpointing.run();
        assertThat(scripted.proposed()).hasSize(1);
        assertThat(scripted.proposed().get(0).getLeaseCheckpoint().getCheckpointsList())
                .containsExactlyInAnyOrder(checkpoint(7), checkpoint(8));
    }

    private static LeaseCheckpoint checkpoint(long id) {
        return LeaseCheckpoint.newBuilder()
                .setID(id)
                .setRemainingTTL(DAY_SECONDS - 360)
                .build();
    }

    private void runFor(int seconds) throws InterruptedException {
        for (int i = 0; i < 2 * seconds; i++) {
            clock.pass(Duration.ofMillis(LeaseExpiry.INTERVAL_MILLIS));
            expiry.run();
        }
        scripted.settle();
    }

    private List<Long> revoked() throws Exception {
        confirm();
        return scripted.proposed().stream()
                .map(request -> request.getLeaseRevoke().getID())
                .toList();
    }

    private void grant(long id, long ttlSeconds) throws Exception {
        lessor.grant(state.store.begin(), id, ttlSeconds);
    }

    /** A quorum answers the newest question. */
    private void confirm() throws InterruptedException {
        scripted.settle();
        var contexts = scripted.raft.readContexts;
        reads.confirmed(new ReadState(0, contexts.get(contexts.size() - 1)));
    }
}
