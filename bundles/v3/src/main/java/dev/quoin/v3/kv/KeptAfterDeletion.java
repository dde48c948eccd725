package dev.quoin.v3.kv;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a put with {@code ignore_value} or {@code ignore_lease} if an open-ended deletion (range end 0x00) removes its key
 * earlier on the same path through the transaction.
 *
 * <p>{@link TxnOverlaps} does not see such a deletion. When etcd applies the entry, it finds the key during validation,
 * misses it at the put, and crashes. Every etcd member does so, and again at each restart. The transaction must therefore
 * never be proposed, whatever the current state is. With an explicit range end, etcd refuses the same transaction for its
 * duplicate key.
 */
final class KeptAfterDeletion {

    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ON_TO_THE_LAST = ByteString.copyFrom(new byte[1]);

    private KeptAfterDeletion() {}

    /** Checks one branch. */
    static void check(List<RequestOp> branch) throws MemberException {
        deletedFrom(branch, null);
    }

    /**
     * Checks a branch, and returns the lowest start key of the open-ended deletions up to its end, or null if there are
     * none.
     *
     * @param lowest the lowest such key before the branch, or null
     */
    private static @Nullable ByteString deletedFrom(List<RequestOp> branch, @Nullable ByteString lowest)
            throws MemberException {
        ByteString from = lowest;
        for (RequestOp op : branch) {
            switch (op.getRequestCase()) {
                case REQUEST_PUT -> check(op.getRequestPut(), from);
                case REQUEST_DELETE_RANGE -> from = lower(from, start(op.getRequestDeleteRange()));
                case REQUEST_TXN -> {
                    ByteString success = deletedFrom(op.getRequestTxn().getSuccessList(), from);
                    ByteString failure = deletedFrom(op.getRequestTxn().getFailureList(), from);
                    from = lower(success, failure);
                }
                default -> {}
            }
        }
        return from;
    }

    private static void check(PutRequest put, @Nullable ByteString from) throws MemberException {
        boolean keeps = put.getIgnoreValue() || put.getIgnoreLease();
        if (keeps && from != null && ORDER.compare(put.getKey(), from) >= 0) {
            throw new MemberException(EtcdError.DUPLICATE_KEY);
        }
    }

    private static @Nullable ByteString start(DeleteRangeRequest deletion) {
        return deletion.getRangeEnd().equals(ON_TO_THE_LAST) ? deletion.getKey() : null;
    }

    private static @Nullable ByteString lower(@Nullable ByteString a, @Nullable ByteString b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return ORDER.compare(a, b) <= 0 ? a : b;
    }
}
