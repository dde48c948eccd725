package dev.quoin.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeSingle;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Status;
import dev.quoin.api.raft.Status.Progress;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateResponse;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.RecordedReply;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Reconfiguration;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Cluster requests at member 1 of 1, 2 and 3; 4 learns. All have been reachable for long. */
class ClusterServiceTest {

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final RecordingMeters meters = new RecordingMeters();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3).add(4, true, "m4");
    private final Membership membership = members.membership;
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final Proposing proposing = new Proposing(scripted, membership, clock, meters);
    private final FakePeers peers = proposing.peers;
    private final Timer ticker = executors.timer("quoin-timer");
    private final LeaderCalls leader = new LeaderCalls(scripted.loop, membership, peers, ticker, clock, 7_000, 1_000);
    private final Reconfiguration rules =
            new Reconfiguration(true, membership, new Connections(ScriptedLoop.ID, peers, clock));
    private boolean learner;
    private final Promotions promotions =
            new Promotions(scripted.loop, membership, rules, proposing.proposals, leader, meters);
    private ClusterService clusters;

    @BeforeEach
    void build() {
        clock.pass(Duration.ofSeconds(100));
        for (long id = 2; id <= 4; id++) {
            peers.active(id, 1);
        }
        clusters = service(true);
    }

    private ClusterService service(boolean hasTransport) {
        return new ClusterService(
                membership,
                rules,
                promotions,
                proposing.proposals,
                new ReadIndexes(
                        scripted.loop, new AppliedIndex(0), new RequestIds(1, 0), clock, 7_000, new RecordingMeters()),
                new Guard(() -> learner, CompatibilityLevel.V3_4),
                new Headers(3, ScriptedLoop.ID, () -> 2),
                () -> 1_700_000_000L,
                hasTransport);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @Test
    void proposesAMemberUnderAnIdOfItsUrlsAndTheTime() throws Exception {
        RecordedReply<MemberAddResponse> answer = add(false, " http://z:2", "http://y:1");
        ConfChange change = onlyChange();
        long id = MemberIds.added(List.of("http://y:1", "http://z:2"), 1_700_000_000L);
        assertThat(change.changes()).containsExactly(new ConfChangeSingle(ConfChangeType.ADD_NODE, id));
        assertThat(context(change))
                .isEqualTo("{\"id\":" + Long.toUnsignedString(id) + ",\"peerURLs\":[\"http://y:1\",\"http://z:2\"]}");
        assertThat(answer.answered()).isFalse();
        proposing.proposals.answerConfChange(change.id(), Optional.empty());
        assertThat(answer.response().getMember().getID()).isEqualTo(id);
        assertThat(answer.response().getMembersCount()).isEqualTo(4);
        assertThat(answer.response().getHeader().getRevision()).isZero();
    }

    @Test
    void refusesAMemberThatCouldNeverReachThisOne() {
        clusters = service(false);
        assertThat(add(true, "http://z:2").failure()).contains("the feature cluster");
    }

    @Test
    void proposesALearnerAsOne() throws Exception {
        add(true, "http://z:2");
        assertThat(onlyChange().changes().get(0).type()).isEqualTo(ConfChangeType.ADD_LEARNER_NODE);
        assertThat(context(onlyChange())).endsWith("\"isLearner\":true}");
    }

    @ParameterizedTest
    @CsvSource({
        "membership: ID removed,                                NOT_FOUND,           etcdserver: member not found",
        "membership: ID not found,                              NOT_FOUND,           etcdserver: member not found",
        "membership: ID exists,                                 FAILED_PRECONDITION, etcdserver: member ID already exist",
        "membership: peerURL exists,                            FAILED_PRECONDITION, etcdserver: Peer URLs already exists",
        "membership: can only promote a learner member,         FAILED_PRECONDITION, etcdserver: can only promote a learner member",
        "membership: too many learner members in cluster,       FAILED_PRECONDITION, etcdserver: too many learner members in cluster",
    })
    void answersWhatWasFoundOutWhenTheEntryWasApplied(String refusal, EtcdError.Code code, String text)
            throws Exception {
        RecordedReply<MemberAddResponse> answer = add(false, "http://z:2");
        proposing.proposals.answerConfChange(onlyChange().id(), Optional.of(refusal));
        assertThat(answer.failure()).isEqualTo(text);
        assertThat(answer.code()).isEqualTo(code);
    }

    @Test
    void refusesWhatCouldCostTheQuorumWithoutProposingIt() throws Exception {
        peers.active(3, 0);
        assertThat(add(false, "http://z:2").failure()).isEqualTo("etcdserver: unhealthy cluster");
        assertThat(remove(2).failure()).isEqualTo("etcdserver: unhealthy cluster");
        assertThat(remove(3).answered()).isFalse();
        assertThat(onlyChange().changes()).containsExactly(new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 3));
        assertThat(onlyChange().context()).isEmpty();
    }

    /** Servers of all versions end on the second form. */
    @Test
    void everyChangeIsProposedInTheFormThatAllVersionsKnow() throws Exception {
        add(false, "http://z:2");
        add(true, "http://z:3");
        remove(3);
        MemberUpdateRequest update = MemberUpdateRequest.newBuilder()
                .setID(2)
                .addPeerURLs("http://x:1")
                .build();
        clusters.update(update, new RecordedReply<>());
        scripted.leads(ScriptedLoop.ID);
        scripted.raft.matches.put(1L, 1_000L);
        scripted.raft.matches.put(4L, 1_000L);
        promote(4);
        scripted.settle();
        scripted.settle();
        assertThat(scripted.raft.changes)
                .hasSize(5)
                .allSatisfy(change -> assertThat(change.entryType()).isEqualTo(EntryType.CONF_CHANGE));
    }

    @Test
    void keepsALearnerOneWhenItsUrlsChange() throws Exception {
        RecordedReply<MemberUpdateResponse> answer = new RecordedReply<>();
        clusters.update(
                MemberUpdateRequest.newBuilder()
                        .setID(4)
                        .addPeerURLs("http://x:1")
                        .build(),
                answer);
        assertThat(context(onlyChange())).isEqualTo("{\"id\":4,\"peerURLs\":[\"http://x:1\"],\"isLearner\":true}");
        proposing.proposals.answerConfChange(onlyChange().id(), Optional.empty());
        assertThat(answer.response().getMembersCount()).isEqualTo(4);
    }

    @Test
    void promotesOnTheLeaderOnlyALearnerThatHasNineTenthsOfItsLog() throws Exception {
        scripted.leads(ScriptedLoop.ID);
        scripted.raft.matches.put(1L, 1_000L);
        scripted.raft.matches.put(4L, 899L);
        RecordedReply<MemberPromoteResponse> tooEarly = promote(4);
        scripted.settle();
        assertThat(tooEarly.failure()).isEqualTo(EtcdError.LEARNER_NOT_READY.text());
        assertThat(meters.count("etcd_server_learner_promote_failures")).isEqualTo(1);
        scripted.raft.matches.put(4L, 900L);
        RecordedReply<MemberPromoteResponse> answer = promote(4);
        assertThat(context(onlyChange())).isEqualTo("{\"id\":4,\"peerURLs\":null,\"isPromote\":true}");
        assertThat(onlyChange().changes()).containsExactly(new ConfChangeSingle(ConfChangeType.ADD_NODE, 4));
        proposing.proposals.answerConfChange(onlyChange().id(), Optional.empty());
        assertThat(answer.response().getMembersCount()).isEqualTo(4);
        assertThat(meters.count("etcd_server_learner_promote_successes")).isEqualTo(1);
    }

    /** The leader has the entries from 9,901 to 10,000 in memory. */
    @ParameterizedTest
    @CsvSource({
        "it is up to date,                      REPLICATE, 10000, 10001, true,  true",
        "it has not answered since a quorum check, REPLICATE, 9950, 9951, false, true",
        "a message to it was dropped,           PROBE,     9900,  9901,  true,  true",
        "all older entries are in flight,       REPLICATE, 9500,  9901,  true,  true",
        "it still gets entries from the disk,   REPLICATE, 9500,  9900,  true,  false",
        "it receives a snapshot,                SNAPSHOT,  9950,  9951,  true,  false",
        "it waits for another snapshot,         PROBE,     9899,  9900,  true,  false",
        "it hangs and has been left behind,     REPLICATE, 9500,  9901,  false, false",
    })
    void promotesOnlyALearnerThatFollowsTheLog(
            String what, ProgressState state, long match, long next, boolean active, boolean promoted)
            throws Exception {
        scripted.leads(ScriptedLoop.ID);
        Map<Long, Progress> progress = Map.of(
                1L, new Progress(ProgressState.REPLICATE, 10_000, 10_001, 0, true, false, 0, false),
                4L, new Progress(state, match, next, 0, active, false, 0, true));
        scripted.raft.status = new Status(
                1, HardState.EMPTY, scripted.raft.state, 10_000, 10_000, 9_901, 0, scripted.raft.confState(), progress);
        RecordedReply<MemberPromoteResponse> answer = promote(4);
        List<String> admitted = promoteAdmitted();
        scripted.settle();
        scripted.settle();
        assertThat(scripted.raft.changes).as(what).hasSize(promoted ? 2 : 0);
        if (!promoted) {
            assertThat(answer.failure()).isEqualTo(EtcdError.LEARNER_NOT_READY.text());
            assertThat(admitted).containsExactly(EtcdError.LEARNER_NOT_READY.text());
        }
    }

    @Test
    void proposesAnAdmittedLearnerOnlyWhenTheLeaderFindsItReady() throws Exception {
        scripted.leads(2);
        peers.answers("http://p:2", 412, EtcdError.LEARNER_NOT_READY.text() + "\n");
        assertThat(promoteAdmitted()).containsExactly(EtcdError.LEARNER_NOT_READY.text());
        assertThat(peers.asked).containsExactly("POST http://p:2/quoin/learner?id=4");
        peers.answers("http://p:2", 200, "");
        List<String> outcome = promoteAdmitted();
        assertThat(onlyChange().changes()).containsExactly(new ConfChangeSingle(ConfChangeType.ADD_NODE, 4));
        proposing.proposals.answerConfChange(onlyChange().id(), Optional.empty());
        assertThat(outcome).containsExactly("promoted");
    }

    @Test
    void asksTheLeaderToPromote() throws Exception {
        scripted.leads(2);
        peers.answers("http://p:2", 200, "[{\"id\":4,\"peerURLs\":[\"http://p:4\"],\"name\":\"m4\"}]\n");
        assertThat(promote(4).response().getMembers(0).getID()).isEqualTo(4);
        assertThat(peers.asked).containsExactly("POST http://p:2/members/promote/4");
        peers.answers("http://p:2", 412, EtcdError.LEARNER_NOT_READY.text() + "\n");
        assertThat(promote(4).failure()).isEqualTo(EtcdError.LEARNER_NOT_READY.text());
        peers.answers("http://p:2", 412, "membership: can only promote a learner member\n");
        assertThat(promote(4).failure()).isEqualTo(EtcdError.MEMBER_NOT_LEARNER.text());
        peers.answers("http://p:2", 404, "membership: ID not found\n");
        assertThat(promote(4).failure()).isEqualTo(EtcdError.MEMBER_NOT_FOUND.text());
    }

    @Test
    void asksAgainUntilTheLeaderAnswersOrTheTimeIsOver() throws Exception {
        scripted.leads(2);
        RecordedReply<MemberPromoteResponse> answered = promote(4);
        executors.pass(Duration.ofSeconds(1));
        assertThat(answered.answered()).isFalse();
        peers.answers("http://p:2", 200, "[]");
        executors.pass(Duration.ofSeconds(1));
        assertThat(answered.response()).isNotNull();
        peers.answers("http://p:2", 500, "");
        RecordedReply<MemberPromoteResponse> late = promote(4);
        executors.pass(Duration.ofSeconds(8));
        assertThat(late.failure()).isEqualTo("etcdserver: request timed out");
    }

    @Test
    void saysThatThereIsNoLeaderWhereNoneComes() {
        RecordedReply<MemberPromoteResponse> answer = promote(4);
        executors.pass(Duration.ofMillis(6_999));
        assertThat(answer.answered()).isFalse();
        executors.pass(Duration.ofMillis(1));
        assertThat(answer.failure()).isEqualTo("etcdserver: no leader");
    }

    @Test
    void leavesTheOutcomeOpenWhereTheLeaderIsLostAfterItWasAsked() throws Exception {
        scripted.leads(2);
        RecordedReply<MemberPromoteResponse> answer = promote(4);
        scripted.leads(0);
        executors.pass(Duration.ofSeconds(8));
        assertThat(answer.failure()).isEqualTo(EtcdError.TIMEOUT.text());
    }

    @Test
    void failsWhatWaitsWhenTheMemberStops() {
        RecordedReply<MemberPromoteResponse> waiting = promote(4);
        leader.stopped();
        assertThat(waiting.failure()).isEqualTo(EtcdError.STOPPED.text());
        assertThat(promote(4).failure()).isEqualTo(EtcdError.STOPPED.text());
    }

    @Test
    void isRefusedByALearner() throws Exception {
        learner = true;
        assertThat(add(false, "http://z:2").failure()).isEqualTo("etcdserver: rpc not supported for learner");
        assertThat(add(false, "http://z:2").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
        assertThat(scripted.raft.changes).isEmpty();
    }

    private RecordedReply<MemberAddResponse> add(boolean learns, String... urls) {
        RecordedReply<MemberAddResponse> answer = new RecordedReply<>();
        MemberAddRequest.Builder request = MemberAddRequest.newBuilder().setIsLearner(learns);
        for (String url : urls) {
            request.addPeerURLs(url);
        }
        clusters.add(request.build(), answer);
        return answer;
    }

    private RecordedReply<MemberRemoveResponse> remove(long id) {
        RecordedReply<MemberRemoveResponse> answer = new RecordedReply<>();
        clusters.remove(MemberRemoveRequest.newBuilder().setID(id).build(), answer);
        return answer;
    }

    private RecordedReply<MemberPromoteResponse> promote(long id) {
        RecordedReply<MemberPromoteResponse> answer = new RecordedReply<>();
        clusters.promote(
                Caller.ANONYMOUS, MemberPromoteRequest.newBuilder().setID(id).build(), answer);
        return answer;
    }

    private List<String> promoteAdmitted() {
        List<String> outcome = new CopyOnWriteArrayList<>();
        promotions.promoteAdmitted(4, (after, failure) -> outcome.add(failure == null ? "promoted" : failure.text()));
        return outcome;
    }

    private ConfChange onlyChange() throws InterruptedException {
        // A promotion asks Raft first, and proposes on Raft's thread.
        scripted.settle();
        scripted.settle();
        assertThat(scripted.raft.changes).hasSize(1);
        return scripted.raft.changes.get(0);
    }

    private static String context(ConfChange change) {
        return new String(change.context(), StandardCharsets.UTF_8);
    }
}
