package dev.quoin.server.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeapAdmissionTest {
    /** Its limit is 15,000,000 bytes. */
    private static final long HEAP_BYTES = 75_331_648;

    private static final String NO_SPACE = EtcdError.NO_SPACE.text();

    private final ManualClock clock = new ManualClock();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final KeyValueState state = new KeyValueState(clock);
    private final V2Store tree = new ReplicatedTrees(clock).create();
    private final Alarms alarms = new Alarms(() -> true);
    private final Proposals proposals = new Proposing(
                    scripted, new FakeMembers().voters(ScriptedLoop.ID).membership, clock, new RecordingMeters())
            .proposals;
    private final List<String> failures = new ArrayList<>();
    private boolean authenticates;

    HeapAdmissionTest() throws IOException {
        AuthState absent = AbsentAuthStore.open(state.store).state();
        AuthState accounts = (AuthState) Proxy.newProxyInstance(
                AuthState.class.getClassLoader(),
                new Class<?>[] {AuthState.class},
                (proxy, method, arguments) ->
                        method.getName().equals("enabled") ? authenticates : method.invoke(absent, arguments));
        HeapLimit limit = new HeapLimit(
                new HeapLimit.Dependencies(() -> state.keyValues, () -> 0, () -> tree, () -> accounts, alarms),
                HEAP_BYTES);
        proposals.admitBy(new HeapAdmission(
                limit,
                new NoSpaceAlarm(
                        ScriptedLoop.ID,
                        alarms,
                        proposals,
                        new FakeMembers().voters(1).conditions(new FakePeers()))));
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
        state.close();
    }

    @Test
    void countsProposalsInFlightUntilTheyAreAnsweredOrGivenUp() throws Exception {
        for (int i = 0; i < 9; i++) {
            grant(1_000_000);
        }
        assertThat(failures).hasSize(2).containsOnly(EtcdError.TOO_MANY_REQUESTS.text());
        assertThat(scripted.proposed()).hasSize(7).noneMatch(InternalRaftRequest::hasAlarm);
        proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.NOTHING);
        grant(1_000_000);
        assertThat(scripted.proposed()).hasSize(8);
        clock.pass(Duration.ofMillis(Proposing.TIMEOUT_MILLIS + 1));
        proposals.expire();
        for (int i = 0; i < 7; i++) {
            grant(1_000_000);
        }
        assertThat(scripted.proposed()).hasSize(15);
    }

    @Test
    void aFullStateRaisesTheAlarmAndStillTakesWhatAddsNothing() throws Exception {
        fill(8);
        grant(1);
        InternalRaftRequest alarm = scripted.proposed().get(0);
        assertThat(alarm.getAlarm().getAlarm()).isEqualTo(AlarmType.NOSPACE);
        proposals.answer(alarm.getHeader().getID(), Outcome.NOTHING);
        assertThat(failures).containsExactly(NO_SPACE);

        raiseNoSpace();
        propose(entry -> entry.getPutBuilder().setKey(ByteString.copyFromUtf8("k")));
        propose(entry -> entry.getLeaseGrantBuilder().setTTL(9));
        propose(entry -> entry.getAuthUserAddBuilder().setName("u"));
        propose(entry -> entry.getAuthUserGrantRoleBuilder().setUser("u"));
        proposeV2("PUT", "/1/new");
        proposeV2("POST", "/1/queue");
        assertThat(failures).hasSize(7).containsOnly(NO_SPACE);

        propose(entry -> entry.getDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("k")));
        propose(entry -> entry.getLeaseRevokeBuilder().setID(1));
        propose(entry -> entry.getAuthRoleDeleteBuilder().setRole("r"));
        propose(entry -> entry.getAuthRoleRevokePermissionBuilder().setRole("r"));
        propose(entry -> entry.getAuthUserChangePasswordBuilder().setName("u").setPassword("p"));
        proposeV2("DELETE", "/1/0");
        proposeV2("PUT", "/1/0");
        proposeV2("PUT", "/0/version");
        scripted.settle();
        assertThat(failures).hasSize(7);
        assertThat(scripted.raft.proposed).hasSize(9);
    }

    @Test
    void anotherMembersAlarmStopsGrowthBeyondAFewMegabytes() throws Exception {
        raiseNoSpace();
        grant(1);
        assertThat(scripted.proposed()).hasSize(1);
        fill(2);
        grant(1);
        assertThat(failures).containsExactly(NO_SPACE);
    }

    @Test
    void aDeepPathThatWouldFillTheHeapAloneIsRefusedWithoutTheAlarm() throws Exception {
        proposeV2("PUT", "/1" + ("/" + "x".repeat(100)).repeat(900));
        assertThat(failures).containsExactly(NO_SPACE);
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void withAuthenticationTheV2TreeLeavesHalfOfTheRoomAndRaisesNoAlarm() throws Exception {
        authenticates = true;
        fill(2);
        proposeV2("PUT", "/1/fits");
        assertThat(failures).isEmpty();
        tree.set("/1/third", false, "x".repeat(1_500_000), 0, false);
        proposeV2("PUT", "/1/new");
        assertThat(failures).containsExactly(NO_SPACE);

        proposeV2("DELETE", "/1/0");
        propose(entry -> entry.getPutBuilder().setKey(ByteString.copyFromUtf8("k")));
        authenticates = false;
        proposeV2("PUT", "/1/new");
        scripted.settle();
        assertThat(failures).hasSize(1);
        assertThat(scripted.raft.proposed).hasSize(4);
    }

    /** Each value counts 2 MiB. */
    private void fill(int values) throws Exception {
        for (int i = 0; i < values; i++) {
            tree.set("/1/" + i, false, "x".repeat(1_000_000), 0, false);
        }
    }

    private void raiseNoSpace() throws IOException {
        StoreTxn txn = state.store.begin();
        txn.put(
                Bucket.ALARM,
                AlarmMember.newBuilder()
                        .setMemberID(2)
                        .setAlarm(AlarmType.NOSPACE)
                        .build()
                        .toByteArray(),
                new byte[0]);
        txn.end();
        alarms.load(state.store);
    }

    private void grant(int keyBytes) {
        propose(entry -> entry.getAuthRoleGrantPermissionBuilder()
                .setName("r")
                .getPermBuilder()
                .setKey(ByteString.copyFrom(new byte[keyBytes])));
    }

    private void propose(Consumer<InternalRaftRequest.Builder> request) {
        InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
        request.accept(entry);
        proposals.propose(entry, this::completed);
    }

    private void proposeV2(String method, String path) {
        proposals.propose(Request.newBuilder().setMethod(method).setPath(path).setVal("v"), this::completed);
    }

    private void completed(Outcome outcome) {
        if (outcome.failure() != null) {
            failures.add(outcome.failure().text());
        }
    }
}
