package dev.quoin.server.read;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortOrder;
import dev.quoin.rpc.etcdserverpb.RangeRequest.SortTarget;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;

/**
 * What a range request selects: limit, filters and order as etcd combines them.
 *
 * @param keysWithoutLease whether {@code keys_only} also leaves out the lease, as in etcd from 3.7 on
 */
public record Query(RangeRequest request, boolean keysWithoutLease) {
    /** All key-values of the range, in key order. */
    static final Query EVERYTHING = new Query(RangeRequest.getDefaultInstance(), false);

    /** Most key-values in the response. */
    long limit() {
        return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    }

    /** Whether the response has key-values that are not in ascending order of keys. */
    public boolean sorted() {
        return !request.getCountOnly()
                && (request.getSortTarget() != SortTarget.KEY || request.getSortOrder() == SortOrder.DESCEND);
    }

    /**
     * How many keys are sorted. etcd reads all of them only for a sort order or a filter; with a sort target alone it sorts the
     * first {@code limit + 1}.
     */
    long candidates() {
        boolean all = request.getSortOrderValue() != SortOrder.NONE_VALUE || filtered() || limit() == Long.MAX_VALUE;
        return all ? Long.MAX_VALUE : limit() + 1;
    }

    /** Whether there is a filter by revision. */
    public boolean filtered() {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    boolean passes(KeyValue keyValue) {
        long mod = keyValue.getModRevision();
        long create = keyValue.getCreateRevision();
        return (request.getMaxModRevision() == 0 || mod <= request.getMaxModRevision())
                && (request.getMinModRevision() == 0 || mod >= request.getMinModRevision())
                && (request.getMaxCreateRevision() == 0 || create <= request.getMaxCreateRevision())
                && (request.getMinCreateRevision() == 0 || create >= request.getMinCreateRevision());
    }

    /** What has to be read of a key-value in the response. */
    public RangeContent content() {
        if (request.getCountOnly()) {
            return RangeContent.COUNT;
        }
        return request.getKeysOnly() ? RangeContent.KEYS : RangeContent.KEYS_AND_VALUES;
    }

    /** A key-value as the response shows it. */
    KeyValue shown(KeyValue keyValue) {
        if (!request.getKeysOnly()) {
            return keyValue;
        }
        boolean dropLease = keysWithoutLease && request.getSortTarget() != SortTarget.VALUE;
        if (keyValue.getValue().isEmpty() && !(dropLease && keyValue.getLease() != 0)) {
            return keyValue;
        }
        return keyValue.toBuilder()
                // A key that is a view of its record would keep the value in memory.
                .setKey(ByteString.copyFrom(keyValue.getKey().asReadOnlyByteBuffer()))
                .clearValue()
                .setLease(dropLease ? 0 : keyValue.getLease())
                .build();
    }

    /** The response for a single key, which has been read with {@link #content}. */
    public RangeResponse single(RangeResult result, ResponseHeader header) {
        RangeResponse.Builder response =
                RangeResponse.newBuilder().setHeader(header).setCount(result.count());
        for (KeyValue keyValue : result.keyValues()) {
            if (passes(keyValue)) {
                response.addKvs(shown(keyValue));
            }
        }
        return response.build();
    }
}
