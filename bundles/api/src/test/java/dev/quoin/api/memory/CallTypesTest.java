package dev.quoin.api.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge.Work;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.Test;

class CallTypesTest {
    @Test
    void aReadOfOneKeyIsToldFromAList() {
        RangeRequest.Builder range = RangeRequest.newBuilder();
        assertThat(responseWork("Range", range.build())).isEqualTo(Work.KEY_READ);
        range.setRangeEnd(ByteString.copyFromUtf8("z"));
        assertThat(responseWork("Range", range.build())).isEqualTo(Work.READ);
    }

    @Test
    void aTransactionIsAWriteIfAnyNestedBranchWrites() {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance()));
        assertThat(responseWork("Txn", txn.build())).isEqualTo(Work.READ);
        txn.addFailureBuilder()
                .getRequestTxnBuilder()
                .addFailureBuilder()
                .setRequestPut(PutRequest.getDefaultInstance());
        assertThat(responseWork("Txn", txn.build())).isEqualTo(Work.WRITE);
    }

    private static Work responseWork(String method, Object request) {
        try (Charge call = Charge.uncounted()) {
            Charge response = call.child(Charge.Kind.RESPONSE);
            call.classify(CallTypes.of("etcdserverpb.KV/" + method));
            CallTypes.reclassify(call, request);
            return response.work();
        }
    }
}
