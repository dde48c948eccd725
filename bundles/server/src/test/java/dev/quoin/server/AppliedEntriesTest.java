package dev.quoin.server;

import static dev.quoin.server.LoggedEntries.bytes;
import static dev.quoin.server.LoggedEntries.downgrade;
import static dev.quoin.server.LoggedEntries.noSpace;
import static dev.quoin.server.LoggedEntries.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.raft.RaftCores;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.membershippb.ClusterMemberAttrSetRequest;
import dev.quoin.rpc.membershippb.ClusterVersionSetRequest;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.Proposed;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.RequestApplier;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.apply.UnknownEntryException;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Membership;
import dev.quoin.v2store.ReplicatedTrees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What committed entries do, whoever proposed them, whatever the applying member was told about itself. */
class AppliedEntriesTest {

    private static final long OWN = 77;

    private final ManualClock clock = new ManualClock();
    private final RaftCores rafts = new RaftCores();
    private final Map<Long, InternalRaftRequest> waiting = new HashMap<>();
    private final List<String> answers = new ArrayList<>();
    private ConfState configuration = ConfState.of(List.of(1L), List.of());
    private final LoggedEntries log = new LoggedEntries(rafts);

    /** A member's state, and what applies entries to it. */
    private final class Member implements AutoCloseable {
        final KeyValueState state;
        final Alarms alarms;
        final V2Store tree;
        final Membership membership;
        final EntryApplier applier;

        Member(CompatibilityLevel level, @Nullable KeyValueState kept) throws Exception {
            LevelSettings settings = new LevelSettings(Flags.options(Map.of()), level);
            state = kept == null ? new KeyValueState(clock, settings.keyValues()) : kept;
            tree = new ReplicatedTrees(clock).create();
            membership = new Membership(() -> tree);
            alarms = new Alarms(() -> membership.appliesFrom(CompatibilityLevel.V3_5));
            Headers headers = new Headers(3, 1, () -> 2);
            applier = new EntryApplier(
                    new EntryApplier.State(
                            () -> state.store,
                            () -> tree,
                            membership,
                            ConsistentIndex.load(state.store, level.atLeast(CompatibilityLevel.V3_5)),
                            new AppliedIndex(0),
                            new AppliedHashes(() -> state.keyValues),
                            configuration,
                            new EntryApplier.PeerSide(1, new FakePeers(), 1),
                            snapshot -> {},
                            () -> {}),
                    rafts,
                    change -> configuration,
                    new RequestApplier(
                            () -> state.keyValues,
                            alarms,
                            new Quota(-1, () -> membership.appliesFrom(CompatibilityLevel.V3_5), () -> 0),
                            headers,
                            new TxnApplier(() -> state.keyValues, headers, () -> false)),
                    new Waiting(),
                    new NoEvents(),
                    new SlowRequests(clock, new RecordingMeters(), 100));
        }

        @Nullable
        String cluster(String key) {
            return stored(Bucket.CLUSTER, key);
        }

        @Nullable
        String confState() {
            return stored(Bucket.META, "confState");
        }

        @Nullable
        String stored(Bucket bucket, String key) {
            byte[] stored = state.store.get(bucket, key.getBytes(UTF_8));
            return stored == null ? null : new String(stored, UTF_8);
        }

        void put(Bucket bucket, String key, String value) {
            StoreTxn txn = state.store.begin();
            txn.put(bucket, key.getBytes(UTF_8), value.getBytes(UTF_8));
            txn.end();
        }

        String describe() throws Exception {
            return membership.members() + " " + membership.clusterVersion() + " "
                    + state.keyValues.hashKv(0).hash() + " at " + state.keyValues.revision() + " compacted to "
                    + state.keyValues.compactRevision() + " "
                    + state.keyValues.lessor().leases() + " "
                    + alarms.get(AlarmType.NONE);
        }

        @Override
        public void close() {
            state.close();
        }
    }

    @ParameterizedTest
    @EnumSource(CompatibilityLevel.class)
    void areAppliedAlikeAtEveryLevelInWhateverFormTheyAre(CompatibilityLevel level) throws Exception {
        try (Member member = new Member(level, null);
                Member lowest = new Member(CompatibilityLevel.V3_4, null)) {
            List<Entry> entries = log.everyForm();
            member.applier.apply(entries);
            lowest.applier.apply(entries);
            assertThat(member.membership.member(1).name()).as("v2").isEqualTo("one");
            assertThat(member.membership.member(2).name()).as("v3").isEqualTo("two");
            assertThat(member.membership.clusterVersion()).isEqualTo("3.4.0");
            assertThat(member.state.keyValues.revision()).isEqualTo(5);
            assertThat(member.state.keyValues.lessor().lookup(6).remainingSeconds())
                    .isEqualTo(-1);
            assertThat(member.state.keyValues.lessor().lookup(5)).isNull();
            assertThat(member.alarms.get(AlarmType.NONE))
                    .containsExactly(AlarmMember.newBuilder()
                            .setMemberID(2)
                            .setAlarm(AlarmType.NOSPACE)
                            .build());
            assertThat(member.describe()).isEqualTo(lowest.describe());
        }
    }

    @Test
    void ofMembershipCountAgainBehindASnapshotAndThoseOfKeyValuesOnlyAboveTheConsistentIndex() throws Exception {
        List<Entry> entries = log.everyForm();
        try (Member before = new Member(CompatibilityLevel.V3_4, null)) {
            before.applier.apply(entries);
            String expected = before.membership.members().toString();
            // As it is after a restart: the tree is what the .snap had, the store is what it was.
            Member after = new Member(CompatibilityLevel.V3_4, before.state);
            assertThat(after.membership.members()).isEmpty();
            after.applier.apply(entries);
            assertThat(after.membership.members()).hasToString(expected);
            assertThat(after.membership.clusterVersion()).isEqualTo("3.4.0");
            assertThat(after.state.keyValues.revision()).isEqualTo(5);
            assertThat(after.alarms.get(AlarmType.NONE)).isEmpty();
            after.applier.apply(List.of(log.entry(put("b"))));
            assertThat(after.state.keyValues.revision()).isEqualTo(6);
        }
    }

    @Test
    void thatReadTheFutureBesideTheirWritesWriteTheSameWhoeverProposedThem() throws Exception {
        InternalRaftRequest.Builder txn = InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setID(OWN))
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder().setKey(bytes("x"))))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder()
                                        .setKey(bytes("a"))
                                        .setRevision(999))));
        List<Entry> entries = List.of(log.entry(txn));
        try (Member proposer = new Member(CompatibilityLevel.V3_4, null);
                Member other = new Member(CompatibilityLevel.V3_4, null)) {
            other.applier.apply(entries);
            assertThat(answers).isEmpty();
            waiting.put(OWN, txn.build());
            proposer.applier.apply(entries);
            assertThat(answers).singleElement().asString().startsWith("etcdserver: the write was applied");
            assertThat(proposer.state.keyValues.revision()).isEqualTo(2);
            assertThat(proposer.describe()).isEqualTo(other.describe());
        }
    }

    /** The forms of 3.6; a member that hears nothing publishes itself again and again. */
    @Test
    void ofMembershipAreAnsweredToTheMemberThatProposedThem() throws Exception {
        try (Member member = new Member(CompatibilityLevel.V3_6, null)) {
            for (InternalRaftRequest.Builder request : List.of(
                    InternalRaftRequest.newBuilder()
                            .setClusterMemberAttrSet(
                                    ClusterMemberAttrSetRequest.newBuilder().setMemberID(1)),
                    InternalRaftRequest.newBuilder()
                            .setClusterVersionSet(
                                    ClusterVersionSetRequest.newBuilder().setVer("3.6.0")),
                    downgrade(false, ""))) {
                request.setHeader(RequestHeader.newBuilder().setID(OWN));
                waiting.put(OWN, request.build());
                member.applier.apply(List.of(log.entry(request)));
            }
            assertThat(answers).containsExactly("ok", "ok", "ok");
        }
    }

    @Test
    void ofADowngradeAreKeptAsEtcdKeepsThem() throws Exception {
        try (Member member = new Member(CompatibilityLevel.V3_5, null)) {
            member.applier.apply(List.of(log.entry(downgrade(true, "3.4.0"))));
            assertThat(member.membership.downgrading()).isTrue();
            assertThat(member.cluster("downgrade")).isEqualTo("{\"target-version\":\"3.4.0\",\"enabled\":true}");
            var emptyTree = new ReplicatedTrees(clock).create();
            Membership restarted = new Membership(() -> emptyTree);
            restarted.recoverStored(member.state.store);
            assertThat(restarted.downgrading()).isTrue();

            member.applier.apply(List.of(log.entry(downgrade(false, ""))));
            assertThat(member.membership.downgrading()).isFalse();
            assertThat(member.cluster("downgrade")).isEqualTo("{\"target-version\":\"\",\"enabled\":false}");
        }
    }

    /** Such as etcdctl 3.4 leaves behind when it restores a snapshot, and as etcd 3.5 removes. */
    @ParameterizedTest
    @EnumSource(CompatibilityLevel.class)
    void removeMembersThatOnlyTheDatabaseNamesFromLevel35On(CompatibilityLevel level) throws Exception {
        try (Member member = new Member(level, null)) {
            member.membership.versions().setOwn(EtcdRelease.of(level));
            member.put(Bucket.MEMBERS, "ff", "{}");
            member.membership.recoverStored(member.state.store);
            member.applier.apply(List.of(log.confChange(1)));
            assertThat(member.stored(Bucket.MEMBERS, "1")).contains("\"id\":1");
            boolean removed = level.atLeast(CompatibilityLevel.V3_5);
            assertThat(member.stored(Bucket.MEMBERS, "ff")).isEqualTo(removed ? null : "{}");
            assertThat(member.stored(Bucket.MEMBERS_REMOVED, "ff")).isEqualTo(removed ? "removed" : null);
        }
    }

    /** As the first members of a cluster; the tree does not keep the name. */
    @Test
    void thatAddAMemberNameItAlsoAfterARestart() throws Exception {
        try (Member member = new Member(CompatibilityLevel.V3_5, null)) {
            member.membership.versions().setOwn(EtcdRelease.of(CompatibilityLevel.V3_5));
            member.applier.apply(List.of(log.confChange(ConfChangeType.ADD_NODE, 1, ",\"name\":\"one\"")));
            String stored = member.stored(Bucket.MEMBERS, "1");
            assertThat(stored).contains("\"name\":\"one\"");

            Membership restarted = new Membership(() -> member.tree);
            assertThat(restarted.member(1).name()).isEmpty();
            restarted.recoverStored(member.state.store);
            assertThat(restarted.member(1)).isEqualTo(member.membership.member(1));
        }
    }

    /** A change that is applied again after a restart does not take the configuration back behind that index. */
    @ParameterizedTest
    @EnumSource(CompatibilityLevel.class)
    void leaveRaftsConfigurationBesideTheirIndexFromLevel35On(CompatibilityLevel level) throws Exception {
        boolean kept = level.atLeast(CompatibilityLevel.V3_5);
        try (Member member = new Member(level, null)) {
            Entry first = log.confChange(1);
            member.applier.apply(List.of(first));
            assertThat(member.confState()).isEqualTo(kept ? "{\"voters\":[1],\"auto_leave\":false}" : null);
            configuration = ConfState.of(List.of(1L, 2L), List.of());
            member.applier.apply(List.of(log.confChange(2)));
            String both = kept ? "{\"voters\":[1,2],\"auto_leave\":false}" : null;
            assertThat(member.confState()).isEqualTo(both);

            configuration = ConfState.of(List.of(1L), List.of());
            Member restarted = new Member(level, member.state);
            restarted.applier.apply(List.of(first));
            assertThat(restarted.confState()).isEqualTo(both);

            // A snapshot of a leader at level 3.4 has none.
            member.state.store.begin().delete(Bucket.META, "confState".getBytes(UTF_8));
            SnapshotMetadata taken = new SnapshotMetadata(ConfState.of(List.of(1L, 2L), List.of()), log.last(), 2);
            member.applier.restore(new Snapshot(taken, new byte[0]));
            member.applier.apply(List.of(log.entry(put("a"))));
            assertThat(member.confState()).isEqualTo(both);
        }
    }

    /** etcd changed both rules in 3.5; members of either level in one cluster must not. */
    @ParameterizedTest
    @EnumSource(CompatibilityLevel.class)
    void areAppliedByTheRulesOfTheClustersVersion(CompatibilityLevel level) throws Exception {
        TxnRequest.Builder nested = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(bytes("n"))));
        try (Member member = new Member(level, null)) {
            member.membership.versions().setOwn(EtcdRelease.of(level));
            member.applier.apply(List.of(
                    log.confChange(ConfChangeType.ADD_LEARNER_NODE, 1, ",\"isLearner\":true"), log.entry(noSpace(2))));
            for (CompatibilityLevel version : CompatibilityLevel.values()) {
                if (!level.atLeast(version)) {
                    continue;
                }
                long before = member.state.keyValues.revision();
                member.applier.apply(List.of(
                        log.v2("/0/version", version.clusterVersion()),
                        log.entry(InternalRaftRequest.newBuilder()
                                .setTxn(TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))))));
                boolean counts = version.atLeast(CompatibilityLevel.V3_5);
                assertThat(member.state.keyValues.revision()).isEqualTo(counts ? before : before + 1);
            }
            member.applier.apply(List.of(log.confChange(ConfChangeType.UPDATE_NODE, 1, "")));
            assertThat(member.membership.member(1).learner()).isEqualTo(level.atLeast(CompatibilityLevel.V3_5));
        }
    }

    /** A member that skipped an entry which it cannot apply would diverge. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth_enable",
                "auth_disable",
                "authenticate",
                "auth_status",
                "auth_user_add",
                "auth_user_delete",
                "auth_user_change_password",
                "auth_user_grant_role",
                "auth_user_revoke_role",
                "auth_role_add",
                "auth_role_delete",
                "auth_role_grant_permission",
                "auth_role_revoke_permission"
            })
    void thatNoInstalledPartKnowsStopTheMember(String form) throws Exception {
        FieldDescriptor field = InternalRaftRequest.getDescriptor().findFieldByName(form);
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        request.setField(field, request.newBuilderForField(field).build());
        try (Member member = new Member(CompatibilityLevel.V3_5, null)) {
            assertThatThrownBy(() -> member.applier.apply(List.of(log.entry(request))))
                    .isInstanceOf(UnknownEntryException.class)
                    .hasMessageContaining(form + "(" + field.getNumber() + ")");
        }
    }

    @Test
    void beforeAFailedEntryAreRecordedAsAppliedSoThatARestartDoesNotRepeatThem() throws Exception {
        Entry put = log.entry(put("a"));
        Entry unknown =
                log.entry(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        try (Member member = new Member(CompatibilityLevel.V3_5, null)) {
            assertThatThrownBy(() -> member.applier.apply(List.of(put, unknown)))
                    .isInstanceOf(UnknownEntryException.class);
            assertThat(member.state.keyValues.revision()).isEqualTo(2);
            assertThat(ConsistentIndex.read(member.state.store)).isEqualTo(put.index());
        }
    }

    @Test
    void thatFailToReadAfterAWriteAreNeitherShownNorStored() throws Exception {
        KeyValueState before = new KeyValueState(clock);
        before.put("old", "v");
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setID(OWN));
        request.getTxnBuilder().addSuccessBuilder().getRequestPutBuilder().setKey(bytes("new"));
        request.getTxnBuilder()
                .addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(bytes("old"))
                .setPrevKv(true);
        waiting.put(OWN, request.build());
        try (Member member = new Member(CompatibilityLevel.V3_5, before.reopened(clock))) {
            member.state.store.makeKeysUnreadable();
            assertThatThrownBy(() -> member.applier.apply(List.of(log.entry(request))))
                    .hasMessageContaining("Input/output error");
            assertThat(member.state.keyValues.revision()).isEqualTo(2);
            assertThat(member.state.store.aborted()).isTrue();
        }
    }

    private final class Waiting implements Proposed {
        @Override
        public @Nullable InternalRaftRequest request(long id) {
            return waiting.get(id);
        }

        @Override
        public void answer(long id, Outcome outcome) {
            if (waiting.containsKey(id)) {
                answers.add(outcome.failure() == null ? "ok" : outcome.failure().text());
            }
        }

        @Override
        public void answerConfChange(long id, Optional<String> refusal) {}
    }

    private static final class NoEvents implements EntryApplier.ApplyEvents {
        @Override
        public void termBegan(long term) {}

        @Override
        public void applied(long index, long term, ConfState confState) {}

        @Override
        public void removed() {}

        @Override
        public void quotaExceeded(Runnable answer) {}
    }
}
