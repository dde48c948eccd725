package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.mvccpb.KeyValue;

/**
 * The keys by which a resuming mirror knows what it has written. For each key at the destination there is an empty record
 * {@code RESUME-KEY.written/KEY}, which is put with the key or just after it. A key that is newer than its record is somebody else's.
 */
final class MirrorRecords {
    private final ByteString prefix;

    MirrorRecords(ByteString resumeKey) {
        prefix = resumeKey.concat(Keys.of(".written/"));
    }

    ByteString prefix() {
        return prefix;
    }

    /** The key that a record is about. */
    ByteString keyOf(KeyValue record) {
        return record.getKey().substring(prefix.size());
    }

    /** The records of a range of keys. */
    RangeRequest.Builder range(ByteString from, ByteString end) {
        return RangeRequest.newBuilder()
                .setKey(prefix.concat(from))
                .setRangeEnd(end.equals(Keys.UNBOUNDED) ? Keys.prefixEnd(prefix) : prefix.concat(end));
    }

    RequestOp remember(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(prefix.concat(key)))
                .build();
    }

    RequestOp forget(ByteString key) {
        return deletion(prefix.concat(key));
    }

    /** Deletes the key of a record, unless it has been written since. */
    RequestOp deleteIfUnchanged(KeyValue record) {
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(keyOf(record))
                                .setTarget(Compare.CompareTarget.MOD)
                                .setResult(Compare.CompareResult.LESS)
                                .setModRevision(record.getModRevision() + 1))
                        .addSuccess(deletion(keyOf(record))))
                .build();
    }

    static RequestOp deletion(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
                .build();
    }
}
