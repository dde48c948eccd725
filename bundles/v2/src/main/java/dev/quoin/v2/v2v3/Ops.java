package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.common.v2.ErrorCode;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The parts of v3 transactions, and the errors that their outcomes stand for. */
final class Ops {
    private Ops() {}

    /** Returns a future that has failed with a v2 error. */
    static <T> CompletableFuture<T> refuse(ErrorCode error, String cause, long index) {
        return CompletableFuture.failedFuture(error.at(KeyLayout.text(cause), index));
    }

    static RequestOp get(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key))
                .build();
    }

    static RequestOp put(ByteString key, ByteString value) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setPrevKv(true))
                .build();
    }

    static RequestOp delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true))
                .build();
    }

    static RequestOp deletePrefix(ByteString prefix) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyLayout.end(prefix)))
                .build();
    }

    static Compare.Builder exists(ByteString key, boolean exists) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(exists ? Compare.CompareResult.GREATER : Compare.CompareResult.EQUAL)
                .setVersion(0);
    }

    /** What the get at a position of a transaction found, or null. */
    static @Nullable KeyValue found(TxnResponse response, int position) {
        RangeResponse range = response.getResponses(position).getResponseRange();
        return range.getKvsCount() == 0 ? null : range.getKvs(0);
    }

    static long index(TxnResponse response) {
        return KeyLayout.index(response.getHeader().getRevision());
    }
}
