package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.fixture.KeyValueState;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RequestApplierTest {

    private static final long QUOTA_BYTES = 10_000;

    @Test
    void answersAWriteThatIsAppliedBeyondTheQuotaWithItsResponse() throws Exception {
        PutRequest put =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            RequestApplier applier = applier(state);
            for (InternalRaftRequest.Builder request : List.of(
                    InternalRaftRequest.newBuilder().setPut(put),
                    InternalRaftRequest.newBuilder()
                            .setTxn(TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder().setRequestPut(put))),
                    InternalRaftRequest.newBuilder()
                            .setLeaseGrant(
                                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60)))) {
                StoreTxn txn = state.store.begin();
                Outcome outcome = applier.apply(txn, request.build(), true);
                txn.end();
                assertThat(outcome.failure()).isNull();
                assertThat(outcome.response()).isNotNull();
                assertThat(outcome.overQuota()).isTrue();
            }
            assertThat(state.keyValues.revision()).isEqualTo(3);
        }
    }

    @Test
    void raisesNoAlarmForAnotherMembersWriteWhileACompactionHasRecordsToDelete() throws Exception {
        InternalRaftRequest put = InternalRaftRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        InternalRaftRequest compaction = InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(2))
                .build();
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            RequestApplier applier = applier(state);
            StoreTxn txn = state.store.begin();
            assertThat(applier.apply(txn, put, false).overQuota()).isTrue();
            Outcome compacted;
            // The compaction needs this lock to write to the store.
            synchronized (state.store) {
                compacted = applier.apply(txn, compaction, false);
                assertThat(applier.apply(txn, put, false).overQuota()).isFalse();
                assertThat(applier.apply(txn, put, true).overQuota()).isTrue();
            }
            txn.end();

            Objects.requireNonNull(compacted.physical()).toCompletableFuture().join();
            txn = state.store.begin();
            assertThat(applier.apply(txn, put, false).overQuota()).isTrue();
            txn.end();
        }
    }

    @Test
    void deletesAllKeysOfALeaseAtOneRevision() throws Exception {
        PutRequest.Builder leased = PutRequest.newBuilder().setLease(7);
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            for (InternalRaftRequest.Builder request : List.of(
                    InternalRaftRequest.newBuilder()
                            .setLeaseGrant(
                                    LeaseGrantRequest.newBuilder().setID(7).setTTL(60)),
                    InternalRaftRequest.newBuilder().setPut(leased.setKey(ByteString.copyFromUtf8("a"))),
                    InternalRaftRequest.newBuilder().setPut(leased.setKey(ByteString.copyFromUtf8("b"))),
                    InternalRaftRequest.newBuilder()
                            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)),
                    // This would take a further revision if a key were left.
                    InternalRaftRequest.newBuilder()
                            .setDeleteRange(DeleteRangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("a"))
                                    .setRangeEnd(ByteString.copyFromUtf8("z"))))) {
                StoreTxn txn = state.store.begin();
                assertThat(applier(state).apply(txn, request.build(), true).failure())
                        .isNull();
                txn.end();
                if (request.hasLeaseRevoke() || request.hasDeleteRange()) {
                    assertThat(state.keyValues.revision()).isEqualTo(4);
                }
            }
        }
    }

    private static RequestApplier applier(KeyValueState state) {
        Headers headers = new Headers(3, 1, () -> 2);
        return new RequestApplier(
                () -> state.keyValues,
                new Alarms(() -> false),
                new Quota(QUOTA_BYTES, () -> false, () -> QUOTA_BYTES),
                headers,
                new TxnApplier(() -> state.keyValues, headers, () -> false));
    }
}
