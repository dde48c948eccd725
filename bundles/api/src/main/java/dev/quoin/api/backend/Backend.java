package dev.quoin.api.backend;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An open store of a storage engine, which holds one ordered map from byte keys to byte values for each {@link Bucket}.
 *
 * <p>Keys are compared as unsigned bytes. {@link #apply} and {@link #close()} are called by one thread at a time, while
 * any thread may take and read snapshots. The methods may block on disk I/O, and the calling threads are never
 * interrupted. The caller of {@link BackendFactory#open} closes the store.
 */
@ConsumerType
public interface Backend extends AutoCloseable {

    /**
     * Applies a batch atomically, and returns when it has the requested durability. Even after a crash, the store must
     * contain either all of the batch or none of it.
     *
     * @throws BackendException if the batch cannot be written; only {@link #close()} may be called afterwards
     */
    void apply(WriteBatch batch, Durability durability) throws BackendException;

    /** Blocks until all batches applied so far would survive a power failure. */
    void sync() throws BackendException;

    /**
     * Returns a snapshot of the state after the last applied batch. Later batches must not be visible in it. The caller
     * closes the snapshot.
     */
    BackendSnapshot snapshot() throws BackendException;

    /**
     * Returns the length in bytes of the longest value that the engine can store under a key of up to 1 KiB. The member
     * splits longer values into pieces before it passes them to the engine.
     */
    default int valueBytesMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns the smallest batch size, in bytes, that the engine stores efficiently. Smaller batches waste disk space
     * if the engine rewrites whole pages for each batch. When the member copies a store, it writes batches of this
     * size, because larger ones would occupy a processor while requests wait.
     */
    default int batchBytesMin() {
        return 32 << 10;
    }

    /** Returns the number of bytes that the store occupies on disk, or in memory if the engine has no files. */
    long sizeOnDisk();

    /**
     * Returns an estimate of how many bytes of {@link #sizeOnDisk()} hold live data. The sizes that a member reports to
     * clients do not depend on this estimate.
     */
    long sizeInUse();

    /**
     * Tells the engine that many keys were deleted, or that a long-lived snapshot was closed. The engine may reclaim
     * the space in the background, or ignore the hint.
     */
    void reclaim();

    /**
     * Closes the store, and releases its files and its lock. A second call does nothing.
     *
     * <p>A member that stops does not wait for its readers, so snapshots may still be open. A later read of such a
     * snapshot must give the same answer as before, or throw {@link BackendException}.
     */
    @Override
    void close() throws BackendException;
}
