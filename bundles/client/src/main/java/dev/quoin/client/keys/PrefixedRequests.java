package dev.quoin.client.keys;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.LeaderKey;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3electionpb.ProclaimRequest;
import dev.quoin.rpc.v3electionpb.ResignRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.UnlockRequest;

/** Moves requests into the namespace. */
final class PrefixedRequests {
    private final ByteString prefix;
    private final ByteString prefixEnd;

    PrefixedRequests(ByteString prefix) {
        this.prefix = prefix;
        prefixEnd = KeyRange.prefixEnd(prefix);
    }

    Object rewrite(Object request) {
        if (request instanceof RangeRequest range) {
            return range(range);
        } else if (request instanceof PutRequest put) {
            return put(put);
        } else if (request instanceof DeleteRangeRequest delete) {
            return delete(delete);
        } else if (request instanceof TxnRequest txn) {
            return txn(txn);
        } else if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
            return watch.toBuilder()
                    .setCreateRequest(watch(watch.getCreateRequest()))
                    .build();
        }
        return rewriteConcurrency(request);
    }

    WatchCreateRequest watch(WatchCreateRequest create) {
        ByteString key = create.getKey().isEmpty() ? KeyRange.UNBOUNDED : create.getKey();
        return create.toBuilder()
                .setKey(key(key))
                .setRangeEnd(end(key, create.getRangeEnd()))
                .build();
    }

    private Object rewriteConcurrency(Object request) {
        if (request instanceof LockRequest lock) {
            return lock.toBuilder().setName(prefix.concat(lock.getName())).build();
        } else if (request instanceof UnlockRequest unlock) {
            return unlock.toBuilder().setKey(key(unlock.getKey())).build();
        } else if (request instanceof CampaignRequest campaign) {
            return campaign.toBuilder()
                    .setName(prefix.concat(campaign.getName()))
                    .build();
        } else if (request instanceof LeaderRequest leader) {
            return leader.toBuilder().setName(prefix.concat(leader.getName())).build();
        } else if (request instanceof ProclaimRequest proclaim && proclaim.hasLeader()) {
            return proclaim.toBuilder().setLeader(leader(proclaim.getLeader())).build();
        } else if (request instanceof ResignRequest resign && resign.hasLeader()) {
            return resign.toBuilder().setLeader(leader(resign.getLeader())).build();
        }
        return request;
    }

    private LeaderKey.Builder leader(LeaderKey leader) {
        return leader.toBuilder().setName(prefix.concat(leader.getName())).setKey(key(leader.getKey()));
    }

    private RangeRequest range(RangeRequest range) {
        return range.toBuilder()
                .setKey(key(range.getKey()))
                .setRangeEnd(end(range.getKey(), range.getRangeEnd()))
                .build();
    }

    private PutRequest put(PutRequest put) {
        return put.toBuilder().setKey(key(put.getKey())).build();
    }

    private DeleteRangeRequest delete(DeleteRangeRequest delete) {
        return delete.toBuilder()
                .setKey(key(delete.getKey()))
                .setRangeEnd(end(delete.getKey(), delete.getRangeEnd()))
                .build();
    }

    private TxnRequest txn(TxnRequest txn) {
        TxnRequest.Builder moved = TxnRequest.newBuilder();
        for (Compare compare : txn.getCompareList()) {
            moved.addCompare(compare.toBuilder()
                    .setKey(key(compare.getKey()))
                    .setRangeEnd(end(compare.getKey(), compare.getRangeEnd())));
        }
        txn.getSuccessList().forEach(operation -> moved.addSuccess(operation(operation)));
        txn.getFailureList().forEach(operation -> moved.addFailure(operation(operation)));
        return moved.build();
    }

    /** An operation of an unknown kind is emptied, since its keys cannot be prefixed. */
    private RequestOp.Builder operation(RequestOp operation) {
        RequestOp.Builder moved = RequestOp.newBuilder();
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> moved.setRequestRange(range(operation.getRequestRange()));
            case REQUEST_PUT -> moved.setRequestPut(put(operation.getRequestPut()));
            case REQUEST_DELETE_RANGE -> moved.setRequestDeleteRange(delete(operation.getRequestDeleteRange()));
            case REQUEST_TXN -> moved.setRequestTxn(txn(operation.getRequestTxn()));
            case REQUEST_NOT_SET -> moved;
        };
    }

    /** An empty key stays empty, without a range end, so that the member refuses it with its usual error. */
    private ByteString key(ByteString key) {
        return key.isEmpty() ? key : prefix.concat(key);
    }

    private ByteString end(ByteString key, ByteString end) {
        if (key.isEmpty() || end.isEmpty()) {
            return ByteString.EMPTY;
        }
        return end.equals(KeyRange.UNBOUNDED) ? prefixEnd : prefix.concat(end);
    }
}
