package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.read.LazyResponse;
import dev.quoin.server.read.Listing;
import dev.quoin.server.read.Query;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one request inside its writing transaction. Nothing is read for a response that no client of this member
 * awaits. For one that is awaited, single small key-values are read at once; everything else is only pinned, and read after the
 * entry is applied.
 */
final class Operations {
    /** Most bytes of key-values that are read into one response while it is applied. */
    private static final Threshold INLINE_BYTES_MAX = Threshold.bytes("read-at-apply", 64 << 10);

    private static final LazyResponse NO_RANGE = LazyResponse.of(RangeResponse.getDefaultInstance());

    private final MvccTxn txn;
    private final boolean awaited;
    private long inlineBytes;

    /** The operations of one request. */
    @FunctionalInterface
    interface Body<T> {
        T run(Operations operations) throws MemberException, BackendException;
    }

    /**
     * Runs a request's operations and ends their transaction, also after a refusal, which is the same on every member. Any other
     * failure leaves the transaction open, so that readers and watchers never see a part of it; the member then stops.
     */
    static <T> T apply(MvccTxn txn, boolean awaited, Body<T> body) throws MemberException, BackendException {
        T result;
        try {
            result = body.run(new Operations(txn, awaited));
        } catch (MemberException e) {
            txn.end();
            throw e;
        }
        txn.end();
        return result;
    }

    private Operations(MvccTxn txn, boolean awaited) {
        this.txn = txn;
        this.awaited = awaited;
    }

    /** Puts a key; leases have been checked. */
    LazyResponse put(PutRequest request, LongFunction<ResponseHeader> header) throws MemberException, BackendException {
        ByteString value = request.getValue();
        long lease = request.getLease();
        boolean inherits = request.getIgnoreValue() || request.getIgnoreLease();
        boolean wanted = awaited && request.getPrevKv();
        KeyValue previous = inherits || wanted ? txn.get(request.getKey()) : null;
        if (inherits) {
            if (previous == null) {
                throw new MemberException(EtcdError.KEY_NOT_FOUND);
            }
            value = request.getIgnoreValue() ? previous.getValue() : value;
            lease = request.getIgnoreLease() ? previous.getLease() : lease;
        }
        PutResponse.Builder response = PutResponse.newBuilder();
        KeyRange unread = null;
        if (wanted && previous != null) {
            if (fitsInline(previous)) {
                response.setPrevKv(previous);
            } else {
                unread = openNewest(request.getKey(), null);
            }
        }
        response.setHeader(header.apply(txn.put(request.getKey(), value, lease)));
        return unread == null ? LazyResponse.of(response.build()) : Listing.of(unread, response.build());
    }

    /** Deletes keys. */
    LazyResponse deleteRange(DeleteRangeRequest request, LongFunction<ResponseHeader> header) throws BackendException {
        ByteString end = KeyRanges.end(request.getRangeEnd());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        KeyRange unread = null;
        if (awaited && request.getPrevKv()) {
            KeyValue single = end == null ? txn.get(request.getKey()) : null;
            if (single != null && fitsInline(single)) {
                response.addPrevKvs(single);
            } else if (single != null || end != null) {
                unread = openNewest(request.getKey(), end);
            }
        }
        response.setDeleted(txn.deleteRange(request.getKey(), end)).setHeader(header.apply(txn.revision()));
        return unread == null ? LazyResponse.of(response.build()) : Listing.of(unread, response.build());
    }

    /** Reads a range. One whose revision cannot be read is empty: the transaction reports it when its writes are done. */
    LazyResponse range(Query query) throws BackendException {
        if (!awaited) {
            return NO_RANGE;
        }
        RangeRequest request = query.request();
        ByteString end = KeyRanges.end(request.getRangeEnd());
        ResponseHeader header = Headers.inner(txn.revision());
        try {
            if (end == null && inlineBytes < INLINE_BYTES_MAX.get()) {
                RangeResult result = txn.range(request.getKey(), null, request.getRevision(), 0, query.content());
                RangeResponse response = query.single(result, header);
                if (fitsInline(response)) {
                    return LazyResponse.of(response);
                }
            }
            return Listing.of(txn.openRange(request.getKey(), end, request.getRevision()), query, header);
        } catch (CompactedException | FutureRevisionException e) {
            return NO_RANGE;
        }
    }

    private boolean fitsInline(MessageLite message) {
        inlineBytes += message.getSerializedSize();
        return inlineBytes <= INLINE_BYTES_MAX.get();
    }

    private KeyRange openNewest(ByteString key, @Nullable ByteString end) throws BackendException {
        try {
            return txn.openRange(key, end, 0);
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("the newest revision can always be read", e);
        }
    }
}
