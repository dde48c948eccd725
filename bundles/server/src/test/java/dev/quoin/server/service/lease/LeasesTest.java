package dev.quoin.server.service.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.RecordedReply;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.CaughtUp;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.NoSpaceAlarm;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import dev.quoin.server.proposal.Workers;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader answers about its leases, and where it looks them up. */
class LeasesTest {

    private static final Identity REVOKER = new Identity("root", Long.MAX_VALUE);
    private static final long LEASE = 5;
    private static final long QUOTA_BYTES = 1 << 20;

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final FakeMembers members = new FakeMembers();
    private final Proposing proposing = new Proposing(scripted, members.membership, clock, new RecordingMeters());
    private final AppliedIndex applied = new AppliedIndex(0);
    private final RequestIds ids = new RequestIds(ScriptedLoop.ID, 0);
    private KeyValueState state;
    private Leases leases;

    @BeforeEach
    void lead() throws Exception {
        state = new KeyValueState(clock);
        state.keyValues.lessor().promote(0);
        state.keyValues.lessor().grant(state.store.begin(), LEASE, 60);
        Timer ticker = executors.timer("quoin-timer");
        LeaderCalls leader =
                new LeaderCalls(scripted.loop, members.membership, proposing.peers, ticker, clock, 7_000, 1_000);
        ReadIndexes reads = new ReadIndexes(scripted.loop, applied, ids, clock, 7_000, new RecordingMeters());
        leases = new Leases(
                () -> state.keyValues,
                proposing.proposals,
                new CaughtUp(scripted.loop, applied, ticker),
                new LeaseCalls(
                        () -> state.keyValues.lessor(),
                        leader,
                        new RenewalQueue(
                                scripted.loop,
                                members.membership,
                                new Renewals(
                                        () -> state.keyValues.lessor(),
                                        new LessorTerm(),
                                        reads,
                                        new LeaseCheckpoints(
                                                () -> state.keyValues.lessor(), proposing.proposals, false),
                                        clock),
                                proposing.peers,
                                ticker,
                                clock,
                                7_000)),
                new Guard(() -> false, CompatibilityLevel.V3_4, caller -> Identity.NONE, caller -> REVOKER),
                new Headers(3, ScriptedLoop.ID, () -> 2),
                new QuotaCheck(
                        new Quota(QUOTA_BYTES, () -> false, state.store::sizeOnDisk),
                        new NoSpaceAlarm(
                                ScriptedLoop.ID,
                                new Alarms(() -> false),
                                proposing.proposals,
                                new FakeMembers().voters(1).conditions(new FakePeers()))),
                ids,
                new Workers(executors));
        scripted.leads(ScriptedLoop.ID);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
        state.close();
    }

    @Test
    void readsTheKeysOfALeaseWhereNoWriteWaitsForThem() throws Exception {
        executors.busyPools();
        assertThat(Objects.requireNonNull(timeToLive(false).response()).getTTL())
                .isEqualTo(60);
        RecordedReply<LeaseTimeToLiveResponse> withKeys = timeToLive(true);
        assertThat(withKeys.answered()).isFalse();
        executors.freePools();
        assertThat(Objects.requireNonNull(withKeys.response()).getTTL()).isEqualTo(60);
    }

    @Test
    void grantsNoLeaseThatTheDatabaseHasNoRoomFor() throws Exception {
        state.store.pretendSize(QUOTA_BYTES);
        leases.grant(
                Caller.ANONYMOUS,
                LeaseGrantRequest.newBuilder().setTTL(1).build(),
                new RecordedReply<LeaseGrantResponse>());
        assertThat(scripted.proposed()).singleElement().matches(entry -> entry.hasAlarm());
    }

    @Test
    void revokesUnderTheIdentityForRevocations() throws Exception {
        leases.revoke(Caller.LOCAL, LeaseRevokeRequest.newBuilder().setID(LEASE).build(), new RecordedReply<>());
        assertThat(scripted.proposed())
                .singleElement()
                .matches(entry -> entry.getHeader().getAuthRevision() == REVOKER.revision());
    }

    private RecordedReply<LeaseTimeToLiveResponse> timeToLive(boolean keys) {
        RecordedReply<LeaseTimeToLiveResponse> answer = new RecordedReply<>();
        leases.timeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(keys).build(), answer);
        return answer;
    }
}
