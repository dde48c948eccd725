package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.server.EtcdError;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The branch that a transaction and each nested transaction takes, all decided on the state before any of them writes.
 *
 * @param request the transaction
 * @param succeeded whether its comparisons held
 * @param nested the paths of the transactions in the branch taken, in the order they stand there
 */
record TxnPath(TxnRequest request, boolean succeeded, List<TxnPath> nested) {

    /** Returns why one operation of a branch is refused, or null. */
    @FunctionalInterface
    interface Check {
        @Nullable
        EtcdError refusal(RequestOp op) throws BackendException;
    }

    /** Decides on the newest state. */
    static TxnPath decide(MvccStore store, TxnRequest request) throws BackendException {
        while (true) {
            try {
                return decide(store, 0, request);
            } catch (CompactedException e) {
                // Off the apply thread a compaction can overtake a long comparison; the newest state is still there.
            }
        }
    }

    /** Decides on the state at a revision. */
    static TxnPath decide(MvccStore store, long revision, TxnRequest request)
            throws BackendException, CompactedException {
        boolean succeeded = Comparisons.hold(store, revision, request.getCompareList());
        List<TxnPath> nested = new ArrayList<>(0);
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            if (op.hasRequestTxn()) {
                nested.add(decide(store, revision, op.getRequestTxn()));
            }
        }
        return new TxnPath(request, succeeded, nested);
    }

    /** The requests of the branch taken. */
    List<RequestOp> branch() {
        return succeeded ? request.getSuccessList() : request.getFailureList();
    }

    /** The first refusal in the branches taken, in order, or null. */
    @Nullable
    EtcdError firstRefusal(Check check) throws BackendException {
        int next = 0;
        for (RequestOp op : branch()) {
            EtcdError refusal = op.hasRequestTxn() ? nested.get(next++).firstRefusal(check) : check.refusal(op);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** The first refusal in the branches taken of the transactions within this one, in order, or null. */
    @Nullable
    EtcdError firstNestedRefusal(Check check) throws BackendException {
        for (TxnPath inner : nested) {
            EtcdError refusal = inner.firstRefusal(check);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /**
     * The error for a put whose lease, or whose key with {@code ignore_value} or {@code ignore_lease}, does not exist; else
     * null.
     */
    static @Nullable EtcdError putRefusal(RequestOp op, MvccStore store) throws BackendException {
        if (!op.hasRequestPut()) {
            return null;
        }
        PutRequest put = op.getRequestPut();
        if ((put.getIgnoreValue() || put.getIgnoreLease()) && !exists(store, put.getKey())) {
            return EtcdError.KEY_NOT_FOUND;
        }
        return put.getLease() != 0 && store.lessor().lookup(put.getLease()) == null ? EtcdError.LEASE_NOT_FOUND : null;
    }

    /**
     * The error for a range whose revision cannot be read, else null. Unlike in a plain range, a negative revision does not
     * mean the newest.
     */
    static @Nullable EtcdError rangeRefusal(RequestOp op, long revision, long compactRevision) {
        if (!op.hasRequestRange()) {
            return null;
        }
        RangeRequest range = op.getRequestRange();
        if (range.getRevision() == 0) {
            return null;
        }
        if (range.getRevision() > revision) {
            return EtcdError.FUTURE_REVISION;
        }
        return range.getRevision() < compactRevision ? EtcdError.COMPACTED : null;
    }

    private static boolean exists(MvccStore store, ByteString key) throws BackendException {
        try {
            return store.range(key, null, 0, 1, RangeContent.COUNT).count() > 0;
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("the newest revision can always be read", e);
        }
    }
}
