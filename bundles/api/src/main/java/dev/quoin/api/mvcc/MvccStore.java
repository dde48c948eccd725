package dev.quoin.api.mvcc;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreTxn;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A key-value store that keeps the earlier versions of each key until they are compacted.
 *
 * <p>Each transaction that writes gets the next <em>main revision</em>, and its changes get sub-revisions counted from
 * 0. An empty store is at main revision 1.
 *
 * <p>Only the apply thread may call {@link #begin(StoreTxn)}, {@link #compact}, {@link #runningHash}, {@link #walk} and
 * {@link #indexImage}. Any thread may call the other methods. Reading keys and computing hashes may block on disk I/O.
 */
@ConsumerType
public interface MvccStore extends AutoCloseable {

    /** Returns the current revision, which is that of the last ended transaction that changed a key. */
    long revision();

    /** Returns the revision of the last compaction, or -1 if there has been none. */
    long compactRevision();

    /**
     * Reads a key, or a range of keys in ascending byte order.
     *
     * @param end the exclusive end of the range; null reads only {@code key}, and an empty value reads all keys from
     *     {@code key} on
     * @param atRevision the revision to read at, or 0 for the current one
     * @param limit the maximum number of keys to return, or 0 for no limit; it does not affect the result's count
     * @throws CompactedException if the revision is below the compacted one
     * @throws FutureRevisionException if the revision is above {@link #revision()}
     */
    RangeResult range(ByteString key, @Nullable ByteString end, long atRevision, long limit, RangeContent content)
            throws CompactedException, FutureRevisionException, BackendException;

    /**
     * Opens a range whose keys are read on demand. The arguments and exceptions are those of {@link #range}. The caller
     * closes the result. The default implementation reads the whole range at once.
     */
    default KeyRange openRange(ByteString key, @Nullable ByteString end, long atRevision)
            throws CompactedException, FutureRevisionException, BackendException {
        return KeyRange.of(range(key, end, atRevision, 0, RangeContent.KEYS_AND_VALUES));
    }

    /** Returns an estimate of the heap that the key index and the leases take, in bytes. */
    default long heapBytes() {
        return 0;
    }

    /**
     * Returns an estimate of the heap that one transaction needs, beyond {@link #heapBytes}, to delete the keys of a
     * range.
     *
     * @param end as for {@link #range}; the answer for all keys takes constant time
     */
    default long deletionHeapBytes(ByteString key, @Nullable ByteString end) {
        return 0;
    }

    /**
     * Begins a write transaction within a transaction of the underlying store. The caller must end both.
     *
     * @throws IllegalStateException if another {@link MvccTxn} is open
     */
    MvccTxn begin(StoreTxn txn);

    /**
     * Discards the history before a revision. New reads of earlier revisions fail immediately. The records are deleted
     * in the background, in batches that delay writers only briefly.
     *
     * @return a stage that completes when the records have been deleted
     * @throws CompactedException if the revision is not greater than {@link #compactRevision()}
     * @throws FutureRevisionException if the revision is greater than {@link #revision()}
     */
    CompletionStage<Void> compact(StoreTxn txn, long revision) throws CompactedException, FutureRevisionException;

    /**
     * Computes etcd's hash of the history up to a revision. Members with the same history return the same hash. If
     * {@link #compactionHashes} has a hash for the revision, that hash is returned.
     *
     * @param revision the last revision to include, or 0 for the current one; a negative number hashes an empty history
     */
    KvHash hashKv(long revision) throws CompactedException, FutureRevisionException, IOException;

    /**
     * Returns the hashes computed at up to ten recent compactions, newest first. Each covers the records that the
     * previous compaction left, up to its own revision. The list is empty unless {@link MvccOptions#hashCompactions} is
     * set. A compaction that began before the previous one ended has no hash.
     */
    List<KvHash> compactionHashes();

    /** Computes etcd's hash of the whole database, as returned by the {@code Hash} RPC. */
    int hash() throws IOException;

    /**
     * Returns checksums that members can compare after applying the same Raft entry. This reads no records. Call it on
     * the apply thread, between transactions.
     */
    RunningHash runningHash();

    /** Starts a scan that verifies the records stored so far. Call this on the apply thread, between transactions. */
    StoredWalk walk();

    /**
     * Returns an image of the key index at the current revision. Call this on the apply thread, between transactions.
     *
     * @param pinned a snapshot of the store's current state, which the caller keeps open while the image is used
     */
    IndexImage indexImage(BackendSnapshot pinned);

    /**
     * Frees the heap of the key index, to make room for that of the store which replaces this one. No transaction may
     * follow. Compaction stops, new reads of keys throw {@link IndexReleasedException}, and other work that needs the
     * index fails. Watchers stay registered. This method may block briefly, so that open ranges can be read to their end.
     */
    default void releaseIndex() {}

    /** Returns whether {@link #releaseIndex} has been called. Any thread may call this method. */
    default boolean indexReleased() {
        return false;
    }

    /** Returns the manager of this store's leases. */
    Lessor lessor();

    /** Opens a stream of watchers that report to the listener. The caller closes the stream. */
    WatchStream watch(WatchListener listener);

    /** Stops the delivery of watch events and background compaction. The underlying store stays open. */
    @Override
    void close();
}
