package dev.quoin.compat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;

/**
 * Large transactions whose comparison fails, so that they add to the log and not to the store. Quoin sends a follower a
 * snapshot only when the entries that it lacks are larger than the store.
 */
public final class FailingTransactions {

    private FailingTransactions() {}

    public static void write(Client client, int megabytes) {
        ByteString key = ByteString.copyFromUtf8("never written");
        TxnRequest failing = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setVersion(1))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[1_000_000]))))
                .build();
        for (int i = 0; i < megabytes; i++) {
            Await.answer("a transaction", () -> client.keyValues().txn(failing));
        }
    }
}
