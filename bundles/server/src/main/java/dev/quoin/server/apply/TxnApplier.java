package dev.quoin.server.apply;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.read.LazyResponse;
import dev.quoin.server.read.LazyTxnResponse;
import dev.quoin.server.read.Listing;
import dev.quoin.server.read.Query;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Transactions: first decide all branches, then check them, then write.
 *
 * <p>From cluster version 3.7 on, every member checks every range before it writes, and writes nothing where one cannot be read.
 *
 * <p>Up to 3.6 the members that did not propose the entry drop its top-level ranges before they check it, so that in etcd the
 * proposer alone refuses to write, and diverges. Here such a request is refused before it is proposed ({@link #preflight});
 * where it slips through because the state moved on, all members write and the error for the proposer's client says so.
 * Ranges of nested transactions are checked by every member.
 */
public final class TxnApplier {
    private final Supplier<MvccStore> store;
    private final Headers headers;
    private final BooleanSupplier from37;

    /** @param from37 whether the cluster version is 3.7 or later */
    public TxnApplier(Supplier<MvccStore> store, Headers headers, BooleanSupplier from37) {
        this.store = store;
        this.headers = headers;
        this.from37 = from37;
    }

    /** What a range request selects at this cluster version. Any thread. */
    public Query query(RangeRequest request) {
        return new Query(request, request.getKeysOnly() && from37.getAsBoolean());
    }

    /** Decides a transaction that does not write, and pins its ranges, all at one revision. Any thread. */
    public LazyResponse read(TxnRequest request) throws MemberException, BackendException {
        while (true) {
            long revision = store.get().revision();
            try {
                return read(TxnPath.decide(store.get(), revision, request), revision);
            } catch (CompactedException e) {
                // A compaction came in between. The next round sees it, and refuses the ranges that asked for a
                // revision below it.
            } catch (FutureRevisionException e) {
                throw new MemberException(EtcdError.FUTURE_REVISION);
            }
        }
    }

    private LazyResponse read(TxnPath path, long revision)
            throws MemberException, BackendException, CompactedException, FutureRevisionException {
        refuse(path.firstRefusal(
                op -> TxnPath.rangeRefusal(op, revision, store.get().compactRevision())));
        LazyTxnResponse answer = new LazyTxnResponse(path.succeeded());
        answer.header(headers.at(revision));
        boolean complete = false;
        try {
            for (RequestOp op : path.branch()) {
                RangeRequest request = op.getRequestRange();
                KeyRange range = store.get()
                        .openRange(
                                request.getKey(),
                                KeyRanges.end(request.getRangeEnd()),
                                request.getRevision() > 0 ? request.getRevision() : revision);
                answer.add(op.getRequestCase(), Listing.of(range, query(request), Headers.inner(revision)));
            }
            complete = true;
        } finally {
            if (!complete) {
                answer.close();
            }
        }
        return answer;
    }

    /** Why a writing transaction should not even be proposed, judged by the state now, or null. Any thread. */
    public @Nullable EtcdError preflight(TxnRequest request) throws BackendException {
        if (!readsAtRevision(request) || from37.getAsBoolean()) {
            return null;
        }
        TxnPath path = TxnPath.decide(store.get(), request);
        return path.firstRefusal(op ->
                TxnPath.rangeRefusal(op, store.get().revision(), store.get().compactRevision()));
    }

    /**
     * Applies a writing transaction.
     *
     * @param awaited whether a client of this member waits for the response; if not, its ranges stay empty
     */
    LazyResponse apply(StoreTxn storeTxn, TxnRequest request, boolean awaited)
            throws MemberException, BackendException {
        TxnPath path = TxnPath.decide(store.get(), request);
        check(path);
        MvccTxn txn = store.get().begin(storeTxn);
        LazyTxnResponse answer = Operations.apply(txn, awaited, operations -> execute(path, operations));
        long revision = store.get().revision();
        EtcdError unreadable = path.firstRefusal(
                op -> TxnPath.rangeRefusal(op, revision, store.get().compactRevision()));
        if (unreadable != null) {
            answer.close();
            throw MemberException.responseLost(unreadable.text());
        }
        answer.header(headers.at(revision));
        return answer;
    }

    private void check(TxnPath path) throws MemberException, BackendException {
        long revision = store.get().revision();
        TxnPath.Check ranges =
                op -> TxnPath.rangeRefusal(op, revision, store.get().compactRevision());
        if (from37.getAsBoolean()) {
            refuse(path.firstRefusal(
                    op -> op.hasRequestPut() ? TxnPath.putRefusal(op, store.get()) : ranges.refusal(op)));
        } else {
            refuse(path.firstRefusal(op -> TxnPath.putRefusal(op, store.get())));
            refuse(path.firstNestedRefusal(ranges));
        }
    }

    private static void refuse(@Nullable EtcdError error) throws MemberException {
        if (error != null) {
            throw new MemberException(error);
        }
    }

    private static boolean readsAtRevision(TxnRequest request) {
        return anyReadsAtRevision(request.getSuccessList()) || anyReadsAtRevision(request.getFailureList());
    }

    private static boolean anyReadsAtRevision(Iterable<RequestOp> ops) {
        for (RequestOp op : ops) {
            boolean reads = op.hasRequestTxn()
                    ? readsAtRevision(op.getRequestTxn())
                    : op.hasRequestRange() && op.getRequestRange().getRevision() != 0;
            if (reads) {
                return true;
            }
        }
        return false;
    }

    private LazyTxnResponse execute(TxnPath path, Operations operations) throws MemberException, BackendException {
        LazyTxnResponse answer = new LazyTxnResponse(path.succeeded());
        int nested = 0;
        boolean complete = false;
        try {
            for (RequestOp op : path.branch()) {
                LazyResponse next =
                        switch (op.getRequestCase()) {
                            case REQUEST_RANGE -> operations.range(query(op.getRequestRange()));
                            case REQUEST_PUT -> operations.put(op.getRequestPut(), Headers::inner);
                            case REQUEST_DELETE_RANGE ->
                                operations.deleteRange(op.getRequestDeleteRange(), Headers::inner);
                            case REQUEST_TXN -> execute(path.nested().get(nested++), operations);
                            case REQUEST_NOT_SET -> LazyResponse.of(ResponseOp.getDefaultInstance());
                        };
                answer.add(op.getRequestCase(), next);
            }
            complete = true;
        } finally {
            if (!complete) {
                answer.close();
            }
        }
        return answer;
    }
}
