package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.Compare.CompareTarget;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;

/** Evaluates a transaction's comparisons. A missing key has zeros everywhere and no value at all. */
final class Comparisons {

    private Comparisons() {}

    /**
     * Whether all hold at a revision.
     *
     * @param revision 0 for the newest
     */
    static boolean hold(MvccStore store, long revision, List<Compare> compares)
            throws BackendException, CompactedException {
        try {
            for (Compare compare : compares) {
                if (!holds(store, revision, compare)) {
                    return false;
                }
            }
        } catch (FutureRevisionException e) {
            throw new IllegalStateException("the store's revision went back", e);
        }
        return true;
    }

    private static boolean holds(MvccStore store, long revision, Compare compare)
            throws BackendException, CompactedException, FutureRevisionException {
        boolean byValue = compare.getTarget() == CompareTarget.VALUE;
        RangeContent content = byValue ? RangeContent.KEYS_AND_VALUES : RangeContent.KEYS;
        ByteString end = KeyRanges.end(compare.getRangeEnd());
        try (KeyRange range = end == null
                ? KeyRange.of(store.range(compare.getKey(), null, revision, 0, content))
                : store.openRange(compare.getKey(), end, revision)) {
            KeyRange.Cursor cursor = range.cursor(content);
            KeyValue keyValue = cursor.next();
            if (keyValue == null) {
                return !byValue && holds(compare, KeyValue.getDefaultInstance());
            }
            while (keyValue != null && holds(compare, keyValue)) {
                keyValue = cursor.next();
            }
            return keyValue == null;
        }
    }

    private static boolean holds(Compare compare, KeyValue keyValue) {
        int difference =
                switch (compare.getTarget()) {
                    case VALUE ->
                        ByteString.unsignedLexicographicalComparator().compare(keyValue.getValue(), compare.getValue());
                    case CREATE -> Long.compare(keyValue.getCreateRevision(), compare.getCreateRevision());
                    case MOD -> Long.compare(keyValue.getModRevision(), compare.getModRevision());
                    case VERSION -> Long.compare(keyValue.getVersion(), compare.getVersion());
                    case LEASE -> Long.compare(keyValue.getLease(), compare.getLease());
                    case UNRECOGNIZED -> 0;
                };
        return switch (compare.getResult()) {
            case EQUAL -> difference == 0;
            case NOT_EQUAL -> difference != 0;
            case GREATER -> difference > 0;
            case LESS -> difference < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
