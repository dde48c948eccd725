package dev.quoin.api.backend;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A write transaction of a {@link StateStore}, whose writes reach the engine atomically. Only the thread that began it
 * may use it. The store takes ownership of the arrays passed in, so the caller must not change them afterwards.
 */
@ProviderType
public interface StoreTxn {

    /** Sets the value of a key, replacing any previous value. */
    void put(Bucket bucket, byte[] key, byte[] value);

    /**
     * Adds a key that must be greater than all keys in its bucket, such as a new revision. This may be faster than
     * {@link #put}.
     */
    void append(Bucket bucket, byte[] key, byte[] value);

    /** Removes a key. */
    void delete(Bucket bucket, byte[] key);

    /**
     * Lets the store move the records that this transaction has appended to {@link Bucket#KEY} out of memory, if there
     * are many. This may block on disk I/O. The transaction stays atomic for snapshots and through a crash, but
     * {@link StateStore#get} may show those records to other threads before it ends.
     *
     * @throws BackendException if the store has failed; the transaction must still be ended or aborted
     */
    void spill() throws BackendException;

    /**
     * Ends the transaction, and makes its writes visible to other threads. This cannot fail.
     * Use {@link StateStore#commit} to wait until the writes are durable.
     */
    void end();

    /**
     * Ends the transaction without storing its writes, and makes the store fail, because its owner's state in memory no
     * longer matches it. As in a crash, the newest transactions that were not committed may be lost too.
     */
    void abort(Throwable cause);
}
