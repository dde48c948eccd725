package dev.quoin.api.mvcc;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A write transaction of an {@link MvccStore}. Its changes share one main revision, and become visible to readers and
 * watchers when it ends. There is no rollback. Only the apply thread may use it.
 */
@ConsumerType
public interface MvccTxn {

    /**
     * Sets a key and attaches it to a lease.
     *
     * @param lease the ID of a lease whose existence the caller has checked, or 0 for no lease
     * @return the main revision of this transaction
     */
    long put(ByteString key, ByteString value, long lease);

    /**
     * Deletes a key or a range of keys, specified as for {@link MvccStore#range}, and returns the number of deleted
     * keys. A large deletion may block on disk I/O.
     *
     * @throws java.io.UncheckedIOException if the store has failed; the caller must then abort the store's transaction
     */
    long deleteRange(ByteString key, @Nullable ByteString end);

    /** Reads keys like {@link MvccStore#range}, but also sees this transaction's own writes. */
    RangeResult range(ByteString key, @Nullable ByteString end, long atRevision, long limit, RangeContent content)
            throws CompactedException, FutureRevisionException, BackendException;

    /**
     * Opens a range that sees the writes this transaction has made so far, but not its later ones. Any thread may read
     * the range after the transaction has ended. The caller closes it. The default implementation reads the whole range
     * at once.
     */
    default KeyRange openRange(ByteString key, @Nullable ByteString end, long atRevision)
            throws CompactedException, FutureRevisionException, BackendException {
        return KeyRange.of(range(key, end, atRevision, 0, RangeContent.KEYS_AND_VALUES));
    }

    /** Returns the current version of a key, including this transaction's writes, or null if the key does not exist. */
    @Nullable
    KeyValue get(ByteString key) throws BackendException;

    /** Returns the revision that the store would have if this transaction ended now. */
    long revision();

    /** Returns the key-values written so far; deletions hold the key and the revision only. */
    List<KeyValue> changes();

    /**
     * Ends the transaction, makes its changes visible, and notifies the watchers. The underlying {@code StoreTxn} may
     * end before or after this call, and may contain several consecutive transactions of this type.
     *
     * @throws IllegalStateException if the transaction has already ended
     */
    void end();
}
