package dev.quoin.server.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader of these tests answers each renewal with the lease's id as its time to live. */
class RenewalQueueTest {

    private record Sent(PeerRequest request, CompletableFuture<PeerResponse> response) {
        void answer(int status, byte[] body) {
            response.complete(new PeerResponse(status, Map.of(), body));
        }
    }

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3).version("3.4.0");
    private final ReadIndexes reads = new ReadIndexes(
            scripted.loop,
            new AppliedIndex(1),
            new RequestIds(ScriptedLoop.ID, 0),
            clock,
            7_000,
            new RecordingMeters());
    private final LessorTerm primacy = new LessorTerm();
    private final List<Sent> sent = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private KeyValueState state;
    private Renewals renewals;
    private RenewalQueue queue;

    private final PeerRequests peers = new PeerRequests() {
        @Override
        public CompletableFuture<PeerResponse> send(PeerRequest request) {
            sent.add(new Sent(request, new CompletableFuture<>()));
            return sent.get(sent.size() - 1).response();
        }
    };

    @BeforeEach
    void follow() throws Exception {
        state = new KeyValueState(clock);
        state.keyValues.lessor().grant(state.store.begin(), 1, 60);
        Proposals proposals = new Proposing(scripted, members.membership, clock, new RecordingMeters()).proposals;
        renewals = new Renewals(
                state.keyValues::lessor,
                primacy,
                reads,
                new LeaseCheckpoints(state.keyValues::lessor, proposals, false),
                clock);
        queue = new RenewalQueue(
                scripted.loop, members.membership, renewals, peers, executors.timer("timer"), clock, 7_000);
        scripted.leads(2);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
        state.close();
    }

    @Test
    void forwardsTwentyThousandRenewalsToAQuoinLeaderInOneRoundTrip() {
        renew(20_000);
        executors.pass(Duration.ofMillis(30));
        assertThat(sent).hasSize(11);
        takeSent().forEach(batch -> batch.answer(200, batch.request().body()));
        assertRenewed(20_000);
    }

    @Test
    void sendsAnEtcdLeaderOneRenewalAtATimeOnEachConnection() throws Exception {
        renew(20_000);
        takeSent().forEach(batch -> batch.answer(404, new byte[0]));
        assertThat(sent).hasSize(RenewalConnections.ETCD_MIN);
        for (int roundTrip = 0; roundTrip <= 20_000 / RenewalConnections.ETCD_MIN; roundTrip++) {
            for (Sent single : takeSent()) {
                assertThat(single.request().path()).isEqualTo("/leases");
                long id =
                        LeaseKeepAliveRequest.parseFrom(single.request().body()).getID();
                single.answer(
                        200,
                        LeaseKeepAliveResponse.newBuilder()
                                .setID(id)
                                .setTTL(id)
                                .build()
                                .toByteArray());
            }
        }
        assertRenewed(20_000);
    }

    @Test
    void usesMoreConnectionsToADistantEtcdLeaderButNotToOneThatHasBecomeSlow() {
        // One lone renewal and full batches are all sent at the same time.
        renew(1 + 9 * RenewalBatches.LEASES_MAX);
        for (int millis : List.of(200, 200, 900, 900, 900)) {
            executors.pass(Duration.ofMillis(millis));
            takeSent().forEach(request -> request.answer(404, new byte[0]));
        }
        assertThat(sent.size()).isEqualTo(2_000);
    }

    @Test
    void theRenewalsOfALeaseShareARequestUnlessItWasSentBeforeThem() {
        for (int repetition = 0; repetition < 5; repetition++) {
            renew(2);
        }
        takeSent().forEach(batch -> batch.answer(200, batch.request().body()));
        assertThat(answers).containsExactly("1: 1");
        assertThat(RenewalBatches.decode(sent.get(0).request().body())).containsExactly(2, 1);
        takeSent().forEach(batch -> batch.answer(200, batch.request().body()));
        assertThat(answers).hasSize(10).filteredOn("2: 2"::equals).hasSize(5);
    }

    @Test
    void aRenewalOutlivesAnEarlierOneOfItsLease() throws Exception {
        elect(0);
        renew(2);
        executors.pass(Duration.ofSeconds(7));
        renew(1);
        queue.poll();
        elect(2);
        takeSent().forEach(batch -> batch.answer(200, batch.request().body()));
        assertThat(answers).containsExactly(EtcdError.NO_LEADER.text(), EtcdError.NO_LEADER.text(), "1: 1");
    }

    @Test
    void takesOnlyEtcdsOwnNotFoundForAMissingLease() {
        renew(1);
        takeSent().get(0).answer(404, new byte[0]);
        assertThat(answers).isEmpty();
        takeSent().get(0).answer(404, new byte[0]);
        assertThat(answers).containsExactly("1: 0");
    }

    @Test
    void repeatsOnlyTheRenewalsThatWereNotConfirmed() {
        renew(3);
        takeSent().get(0).answer(200, RenewalBatches.encode(new long[] {1}));
        takeSent().get(0).answer(200, RenewalBatches.encode(new long[] {RenewalBatches.UNCONFIRMED, 3}));
        assertThat(sent).isEmpty();
        executors.pass(Duration.ofMillis(50));
        takeSent().get(0).response().completeExceptionally(new IOException("connection reset"));
        executors.pass(Duration.ofMillis(50));
        assertThat(RenewalBatches.decode(sent.get(0).request().body())).containsExactly(2);
        assertThat(answers).containsExactly("1: 1", "3: 3");
    }

    @Test
    void asksANewLeaderAtOnceAndTakesTheFirstAnswerOfEither() throws Exception {
        renew(1);
        elect(3);
        assertThat(sent).extracting(batch -> batch.request().peerUrl()).containsExactly("http://p:2", "http://p:3");
        sent.get(0).answer(200, sent.get(0).request().body());
        assertRenewed(1);
        sent.get(1).answer(200, sent.get(1).request().body());
        assertRenewed(1);
    }

    @Test
    void renewsHereWhatItHadForwardedOnceItIsThePrimary() throws Exception {
        renew(1);
        elect(ScriptedLoop.ID);
        assertThat(scripted.raft.readContexts).isEmpty();
        becomePrimary();
        confirm();
        assertThat(answers).containsExactly("1: 60");
    }

    @Test
    void forwardsWhatItCouldNotConfirmAsTheLeader() throws Exception {
        becomePrimary();
        renew(1);
        primacy.lost();
        elect(2);
        confirm();
        executors.pass(Duration.ofMillis(50));
        sent.get(0).answer(200, sent.get(0).request().body());
        assertRenewed(1);
    }

    @Test
    void theLeaderConfirmsAWholeBatchWithOneReadIndex() throws Exception {
        List<long[]> results = new ArrayList<>();
        renewals.renewAll(new long[] {1, 2}, results::add);
        assertThat(results.remove(0)).containsExactly(RenewalBatches.UNCONFIRMED, RenewalBatches.UNCONFIRMED);
        becomePrimary();
        renewals.renewAll(new long[] {1, 2, 1}, results::add);
        assertThat(results).isEmpty();
        confirm();
        assertThat(results.get(0)).containsExactly(60, 0, 60);
    }

    @Test
    void aLeaseWhoseGrantIsAppliedDuringTheConfirmationIsNotReportedAsMissing() throws Exception {
        List<long[]> results = new ArrayList<>();
        becomePrimary();
        renewals.renewAll(new long[] {1, 2}, results::add);
        state.keyValues.lessor().grant(state.store.begin(), 2, 60);
        confirm();
        assertThat(results.get(0)).containsExactly(60, RenewalBatches.UNCONFIRMED);
    }

    @Test
    void failsSentAndQueuedRenewalsAfterTheTimeOut() throws Exception {
        renew(1);
        elect(0);
        renew(1);
        executors.pass(Duration.ofMillis(6_999));
        queue.poll();
        assertThat(answers).isEmpty();
        executors.pass(Duration.ofMillis(1));
        queue.poll();
        assertThat(answers).containsExactly(EtcdError.NO_LEADER.text(), EtcdError.NO_LEADER.text());
    }

    @Test
    void refusesRenewalsPastItsLimitAndFailsTheOthersAtAStop() throws Exception {
        elect(0);
        renew(RenewalQueue.QUEUED_MAX + 1);
        assertThat(answers).containsExactly(EtcdError.TOO_MANY_REQUESTS.text());
        answers.clear();
        queue.stopped();
        renew(1);
        assertThat(answers).hasSize(RenewalQueue.QUEUED_MAX + 1).allMatch(EtcdError.STOPPED.text()::equals);
    }

    @Test
    void otherCallsToTheLeaderAlsoFollowANewLeaderAtOnce() throws Exception {
        LeaderCalls leader = new LeaderCalls(
                scripted.loop, members.membership, peers, executors.timer("timer"), clock, 7_000, 1_000);
        new LeaseCalls(state.keyValues::lessor, leader, queue)
                .timeToLive(
                        LeaseTimeToLiveRequest.getDefaultInstance(),
                        found -> answers.add("TTL " + found.getTTL()),
                        failure -> answers.add(failure.text()));
        scripted.leads(3);
        leader.leaderChanged();
        executors.pass(Duration.ZERO);
        sent.get(0).answer(500, new byte[0]);
        executors.pass(Duration.ofSeconds(1));
        assertThat(sent).extracting(call -> call.request().peerUrl()).containsExactly("http://p:2", "http://p:3");
        sent.get(1).answer(404, new byte[0]);
        assertThat(answers).containsExactly("TTL -1");
    }

    private void becomePrimary() throws InterruptedException {
        state.keyValues.lessor().promote(0);
        primacy.gained(2);
        elect(ScriptedLoop.ID);
    }

    private void elect(long leader) throws InterruptedException {
        scripted.leads(leader);
        queue.leaderChanged();
        executors.pass(Duration.ZERO);
    }

    private void confirm() throws InterruptedException {
        scripted.settle();
        reads.confirmed(new ReadState(0, scripted.raft.readContexts.get(0)));
    }

    private void renew(int count) {
        LongStream.rangeClosed(1, count)
                .forEach(id ->
                        queue.renew(id, ttl -> answers.add(id + ": " + ttl), failure -> answers.add(failure.text())));
    }

    private void assertRenewed(int count) {
        assertThat(answers.size()).isEqualTo(count);
        assertThat(answers.stream().sorted().toList())
                .isEqualTo(LongStream.rangeClosed(1, count)
                        .mapToObj(id -> id + ": " + id)
                        .sorted()
                        .toList());
    }

    private List<Sent> takeSent() {
        List<Sent> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }
}
