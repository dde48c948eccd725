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

    /** Returns the key that represents this owner in the lock or election. */
    public ByteString key() {
        return entry.getKey();
    }

    /** Returns the lease that the owner's key is attached to. */
    public Lease lease() {
        return lease;
    }

    /** Returns the create revision of the key. Every later owner has a larger one. */
    public long fencingToken() {
        return entry.getCreateRevision();
    }

    /** Returns a comparison that holds only while this owner holds the key. Add it to each transaction that needs the lock. */
    public Compare fence() {
        return Contender.createdAt(key(), fencingToken());
    }

    /** Replaces the value that observers of the election see. Completes with false if the ownership is lost. */
    public CompletableFuture<Boolean> proclaim(ByteString value) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(key()).setValue(value).setLease(lease.id());
        return Calls.map(client.txn(fenced(RequestOp.newBuilder().setRequestPut(put))), TxnResponse::getSucceeded);
    }

    /**
     * Releases the lock or resigns the leadership, without revoking the lease. The future completes with false if the
     * ownership had already ended. That includes the case where this call succeeded, lost its response, and was
     * retried.
     */
    public CompletableFuture<Boolean> release() {
        TxnRequest delete = fenced(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key())));
        return Calls.map(client.callIdempotent(KVGrpc.getTxnMethod(), delete), TxnResponse::getSucceeded);
    }

    private TxnRequest fenced(RequestOp.Builder operation) {
        return TxnRequest.newBuilder().addCompare(fence()).addSuccess(operation).build();
    }
}
