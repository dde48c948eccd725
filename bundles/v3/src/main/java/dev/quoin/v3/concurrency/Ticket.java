package dev.quoin.v3.concurrency;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;

/**
 * A place in a {@link KeyQueue}.
 *
 * @param revision the key's create revision; 0 for a key that does not exist
 */
record Ticket(ByteString key, long revision, long lease) {

    /** A transaction that succeeds while the key has this create revision. */
    TxnRequest.Builder ifUnchanged() {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setCreateRevision(revision));
    }

    RangeRequest read() {
        return RangeRequest.newBuilder().setKey(key).build();
    }

    TxnRequest update(ByteString value) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
        return ifUnchanged()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
    }

    TxnRequest removalIfWrittenAt(long modRevision) {
        return removal().toBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevision))
                .build();
    }

    TxnRequest removal() {
        return ifUnchanged()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .build();
    }
}
