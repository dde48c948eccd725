package dev.quoin.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestApplierTest {

    private static final long QUOTA_BYTES = 10_000;

    @Test
    void answersAWriteThatIsAppliedBeyondTheQuotaWithItsResponse() throws Exception {
        PutRequest put =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            Headers headers = new Headers(3, 1, () -> 2);
            RequestApplier applier = new RequestApplier(
                    () -> state.keyValues,
                    new Alarms(() -> false),
                    new Quota(QUOTA_BYTES, () -> false, () -> QUOTA_BYTES),
                    headers,
                    new TxnApplier(() -> state.keyValues, headers, () -> false));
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
}
