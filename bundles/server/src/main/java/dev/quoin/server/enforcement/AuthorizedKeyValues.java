package dev.quoin.server.enforcement;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.server.enforcement.Call.Kind;
import dev.quoin.server.policy.Requirement;

/** The KV requests, each behind its permissions. */
public record AuthorizedKeyValues(AuthorizationFilter filter, FilterSettings settings, KeyValueRequests next)
        implements KeyValueRequests {
    @Override
    public void range(Caller caller, RangeRequest request, Reply<RangeResponse> reply) {
        filter.admit(read(caller, "Range", request), reply, checked -> next.range(caller, request, checked));
    }

    @Override
    public void rangeStream(Caller caller, RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply) {
        filter.admit(
                read(caller, "RangeStream", request), reply, checked -> next.rangeStream(caller, request, checked));
    }

    @Override
    public void put(Caller caller, PutRequest request, Reply<PutResponse> reply) {
        // A lease may have many keys; every cluster version checks them when the entry is applied.
        Call call = new Call(caller, "Put", request, Kind.WRITE, access -> {
            access.put(request);
            settings.check(access, request);
        });
        filter.admit(call, reply, checked -> next.put(caller, request, checked));
    }

    @Override
    public void deleteRange(Caller caller, DeleteRangeRequest request, Reply<DeleteRangeResponse> reply) {
        Call call = new Call(caller, "DeleteRange", request, Kind.WRITE, access -> {
            access.deleteRange(request);
            settings.check(access, request);
        });
        filter.admit(call, reply, checked -> next.deleteRange(caller, request, checked));
    }

    @Override
    public void txn(Caller caller, TxnRequest request, Reply<TxnResponse> reply) {
        Call call = new Call(caller, "Txn", request, kind(request), access -> {
            access.txn(request);
            settings.check(access, request);
        });
        filter.admit(call, reply, checked -> next.txn(caller, request, checked));
    }

    @Override
    public void compact(Caller caller, CompactionRequest request, Reply<CompactionResponse> reply) {
        Call call = new Call(caller, "Compact", request, Kind.WRITE, Requirement.ROOT);
        filter.admit(call, reply, checked -> next.compact(caller, request, checked));
    }

    private static Call read(Caller caller, String method, RangeRequest request) {
        return new Call(
                caller,
                method,
                request,
                request.getSerializable() ? Kind.LOCAL_READ : Kind.READ,
                access -> access.read(request.getKey(), request.getRangeEnd()));
    }

    /** A transaction that writes at no depth counts as a read, whether or not it goes through the log. */
    private static Kind kind(TxnRequest txn) {
        Kind kind = Kind.LOCAL_READ;
        int successes = txn.getSuccessCount();
        for (int i = 0; i < successes + txn.getFailureCount(); i++) {
            RequestOp op = i < successes ? txn.getSuccess(i) : txn.getFailure(i - successes);
            if (op.hasRequestTxn() ? kind(op.getRequestTxn()) == Kind.WRITE : !op.hasRequestRange()) {
                return Kind.WRITE;
            }
            if (!op.getRequestRange().getSerializable()) {
                kind = Kind.READ;
            }
        }
        return kind;
    }
}
