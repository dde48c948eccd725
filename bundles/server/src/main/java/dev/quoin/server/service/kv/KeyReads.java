package dev.quoin.server.service.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.KeyRanges;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.read.AppliedReply;
import dev.quoin.server.read.Delivery;
import dev.quoin.server.read.LazyResponse;
import dev.quoin.server.read.Listing;
import dev.quoin.server.read.Query;
import dev.quoin.server.read.RangeChunks;
import dev.quoin.server.read.ReadFailures;
import dev.quoin.server.read.ReadRetries;
import dev.quoin.server.read.Readers;
import dev.quoin.server.read.SortedChunks;
import java.util.List;
import java.util.function.Supplier;

/** Reads the responses of KV requests that have been admitted: cheap ones on the caller's thread, the rest on the readers. */
final class KeyReads {
    /** Most keys that a read may ask for and still begin on the caller's thread. */
    private static final Threshold INLINE_KEYS_MAX = Threshold.count("inline-range", 16);

    /** A single key-value up to this size is answered without asking for memory. */
    private static final Threshold SMALL_BYTES_MAX = Threshold.bytes("small-read", 1024);

    private static final long[] NO_RANGES = {};

    private final Supplier<MvccStore> store;
    private final Headers headers;
    private final TxnApplier txns;
    private final Readers readers;
    private final ReadRetries retries;
    private final SlowRequests slow;

    KeyReads(
            Supplier<MvccStore> store,
            Headers headers,
            TxnApplier txns,
            Workers workers,
            ReadRetries retries,
            SlowRequests slow) {
        this.store = store;
        this.headers = headers;
        this.txns = txns;
        this.readers = (reply, work) -> workers.read(reply, work);
        this.retries = retries;
        this.slow = slow;
    }

    /** @param began when the request arrived, for the warning about slow requests */
    void range(RangeRequest request, Reply<RangeResponse> reply, long began) {
        Query query = txns.query(request);
        ByteString end = KeyRanges.end(request.getRangeEnd());
        KeyRange range;
        try {
            if (end == null && answeredSingle(query, reply, began)) {
                return;
            }
            range = store.get().openRange(request.getKey(), end, request.getRevision());
        } catch (CompactedException | FutureRevisionException | BackendException e) {
            if (!retries.retried(e, reply, () -> range(request, reply, began))) {
                failed(request, reply, began, ReadFailures.of(e));
            }
            return;
        }
        LazyResponse answer = Listing.of(range, query, headers.at(range.revision()));
        Delivery<RangeResponse> delivery =
                new Delivery<>(answer, RangeResponse.class, reply, readers, observer(request, began));
        boolean few = request.getLimit() > 0 && request.getLimit() <= INLINE_KEYS_MAX.get();
        if (few && request.getSortOrderValue() == 0 && !query.filtered()) {
            delivery.run();
        } else {
            delivery.schedule();
        }
    }

    /** Answers a read of one key; false if the reply cannot reserve memory for it. */
    private boolean answeredSingle(Query query, Reply<RangeResponse> reply, long began)
            throws CompactedException, FutureRevisionException, BackendException {
        RangeRequest request = query.request();
        RangeResult result = store.get().range(request.getKey(), null, request.getRevision(), 0, query.content());
        RangeResponse response = query.single(result, headers.at(result.revision()));
        int bytes = response.getSerializedSize();
        if (bytes > SMALL_BYTES_MAX.get() && !reply.reserve(bytes)) {
            return false;
        }
        slow.read(began, request, new long[] {response.getKvsCount()}, bytes, null);
        reply.done(response);
        return true;
    }

    void rangeStream(RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply) {
        ByteString end = KeyRanges.end(request.getRangeEnd());
        Query query = txns.query(request);
        if (!query.sorted()) {
            reply.done(new RangeChunks(store, query, end, headers::at, readers, retries));
            return;
        }
        KeyRange range;
        try {
            range = store.get().openRange(request.getKey(), end, request.getRevision());
        } catch (CompactedException | FutureRevisionException | BackendException e) {
            if (!retries.retried(e, reply, () -> rangeStream(request, reply))) {
                reply.failed(ReadFailures.of(e));
            }
            return;
        }
        reply.done(new SortedChunks(range, query, headers.at(range.revision()), readers));
    }

    /** Answers a transaction that does not write. */
    void txn(TxnRequest request, Reply<TxnResponse> reply, long began) {
        if (readsFewKeys(request)) {
            readTxn(request, reply, began);
        } else {
            readers.read(reply, () -> readTxn(request, reply, began));
        }
    }

    /** Whether a transaction that does not write names only a few single keys, whichever branch it takes. */
    private static boolean readsFewKeys(TxnRequest request) {
        int keys = request.getCompareCount() + Math.max(request.getSuccessCount(), request.getFailureCount());
        if (keys > INLINE_KEYS_MAX.get()) {
            return false;
        }
        for (Compare compare : request.getCompareList()) {
            if (!compare.getRangeEnd().isEmpty()) {
                return false;
            }
        }
        return readsSingleKeys(request.getSuccessList()) && readsSingleKeys(request.getFailureList());
    }

    private static boolean readsSingleKeys(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!op.hasRequestRange() || !op.getRequestRange().getRangeEnd().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private void readTxn(TxnRequest request, Reply<TxnResponse> reply, long began) {
        LazyResponse answer;
        try {
            answer = txns.read(request);
        } catch (MemberException | BackendException | RuntimeException e) {
            if (!retries.retried(e, reply, () -> txn(request, reply, began))) {
                failed(request, reply, began, ReadFailures.of(e));
            }
            return;
        }
        new Delivery<>(answer, TxnResponse.class, reply, readers, observer(request, began)).run();
    }

    /** Answers a write that has been applied, after reading what the applier left unread. */
    <T extends MessageLite> void written(Outcome outcome, Class<T> type, Reply<T> reply) {
        LazyResponse unread = outcome.unread();
        if (unread == null) {
            Proposals.deliver(outcome, type, reply);
        } else {
            new Delivery<>(unread, type, new AppliedReply<>(reply), readers, Delivery.Observer.NONE).schedule();
        }
    }

    void failed(Message request, Reply<?> reply, long began, MemberException failure) {
        slow.read(began, request, NO_RANGES, 0, failure);
        reply.failed(failure);
    }

    private Delivery.Observer observer(Message request, long began) {
        return (keys, bytes, failure) -> slow.read(began, request, keys, bytes, failure);
    }
}
