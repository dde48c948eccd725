package dev.quoin.api.server;

import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The KV service of the v3 API. The methods are thread-safe and do not block; each passes its response or error to a
 * {@link Reply}.
 */
@ProviderType
public interface KeyValueRequests {

    /**
     * Reads a key or a range of keys. The read is linearizable unless the request asks for a serializable one. A cheap
     * read may be answered on the calling thread.
     */
    void range(Caller caller, RangeRequest request, Reply<RangeResponse> reply);

    /**
     * Reads a range in key order at one revision, as a series of chunks. Only the last chunk has a header, a count and
     * {@code more}. The receiver must close the {@link Pieces}.
     */
    void rangeStream(Caller caller, RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply);

    /** Writes one key. */
    void put(Caller caller, PutRequest request, Reply<PutResponse> reply);

    /** Deletes keys. */
    void deleteRange(Caller caller, DeleteRangeRequest request, Reply<DeleteRangeResponse> reply);

    /** Executes a transaction atomically. A read-only transaction is not written to the Raft log. */
    void txn(Caller caller, TxnRequest request, Reply<TxnResponse> reply);

    /**
     * Discards the history before a revision. If the request sets {@code physical}, the reply comes only after the old
     * revisions have been deleted from the store.
     */
    void compact(Caller caller, CompactionRequest request, Reply<CompactionResponse> reply);
}
