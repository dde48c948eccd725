package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.concurrent.CompletableFuture;

/** A held lock, or the leadership of an election. It lasts until it is released or its lease ends. */
public final class Ownership {
    private final Client client;
    private final Lease lease;
    private final KeyValue entry;

    Ownership(Client client, Lease lease, KeyValue entry) {
        this.client = client;
        this.lease = lease;
        this.entry = entry;
    }

    public ByteString key() {
        return entry.getKey();
    }

    public Lease lease() {
        return lease;
    }

    /** The create revision of the key. Every later owner has a larger one. */
    public long fencingToken() {
        return entry.getCreateRevision();
    }

    /** A comparison that holds only while this owner holds the key. Add it to each transaction that needs the lock. */
    public Compare fence() {
        return Contender.createdAt(key(), fencingToken());
    }

    /** Replaces the value that observers of the election see. Completes with false if the ownership is lost. */
    public CompletableFuture<Boolean> proclaim(ByteString value) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(key()).setValue(value).setLease(lease.id());
        return Calls.map(client.txn(fenced(RequestOp.newBuilder().setRequestPut(put))), TxnResponse::getSucceeded);
    }

    /** Unlocks or resigns. Completes with false if the ownership had ended, also by an attempt whose answer was lost. */
    public CompletableFuture<Boolean> release() {
        TxnRequest delete = fenced(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key())));
        return Calls.map(client.callIdempotent(KVGrpc.getTxnMethod(), delete), TxnResponse::getSucceeded);
    }

    private TxnRequest fenced(RequestOp.Builder operation) {
        return TxnRequest.newBuilder().addCompare(fence()).addSuccess(operation).build();
    }
}
