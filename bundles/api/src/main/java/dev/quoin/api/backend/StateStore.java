package dev.quoin.api.backend;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The member's replicated state, stored in the active engine. The member obtains it from {@link ActiveBackend}, and
 * closes it.
 *
 * <p>Writes are buffered in memory and passed to the engine in batches, by default after 100 ms or 10,000 operations, and
 * later while little is written. A batch contains only whole transactions, so the stored data always matches the stored applied index. Reads see a
 * transaction as soon as it has ended.
 *
 * <p>It is the write-ahead log that makes an acknowledged write durable. Before the member releases log entries,
 * {@link #commit} with {@link Durability#SYNCED} must have returned.
 */
@ProviderType
public interface StateStore extends AutoCloseable {

    /**
     * Begins a write transaction, which the calling thread must end with {@link StoreTxn#end}. Blocks while another
     * thread, such as the compactor, has a transaction open, and while too many batches are waiting for the engine.
     *
     * @return a new object for each transaction, so a different object implies that the previous transaction has ended
     * @throws BackendException if the store has failed
     */
    StoreTxn begin() throws BackendException;

    /**
     * Returns a copy of a key's value, or null if the key does not exist. The read sees all ended transactions, and the
     * calling thread's own open transaction. Any thread may call this method, even after a write has failed. It may
     * block on disk I/O.
     *
     * @throws CorruptRecordException if the stored bytes do not match their checksum
     */
    byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException;

    /**
     * Returns a snapshot that contains all transactions ended before the call, and blocks until they are written to the
     * engine. The calling thread must not have a transaction open. The caller closes the snapshot. A serving member ends a
     * snapshot whose old data would fill the disk; its reads then throw a {@link BackendException} that says so.
     */
    BackendSnapshot pin() throws BackendException;

    /** Blocks until all transactions ended before the call are written to the engine with the given durability. */
    void commit(Durability durability) throws BackendException;

    /**
     * Returns the length in bytes of the longest value that can be stored. Writing a longer one may make the store
     * fail. Any thread may call this method.
     */
    int valueBytesMax();

    /**
     * Returns the bytes that the engine occupies on disk (or on the heap, if it is not durable), plus the buffered
     * writes.
     */
    long sizeOnDisk();

    /**
     * Returns the total length in bytes of the keys and values in the engine, excluding {@link Bucket#LOCAL}. The
     * result is the same with every engine. Any thread may call this method.
     */
    long sizeInUse();

    /**
     * Returns the highest {@link #sizeInUse()} since the store was created or last rewritten. What lagging compactions
     * had not deleted yet counts only until they have finished. The storage quota applies to this size. Any thread may call this method.
     */
    long totalSize();

    /** Tells the store that many keys were deleted, so that the engine may reclaim their space in the background. */
    void reclaim();

    /**
     * Copies the store into a new directory while it serves requests, and blocks until the copy is active. If another
     * {@link StoreMove} is running, this method first waits for it to end.
     *
     * @param nanosLeft how long to wait for another move to end; {@link Long#MAX_VALUE} for no limit
     * @param progress receives the number of pairs copied so far
     * @throws MoveRefusedException if the other move does not end in time, or the defragmentation cannot start
     * @throws BackendException if the defragmentation, or the move that it waits for, fails or is canceled
     */
    void defragment(long nanosLeft, LongConsumer progress) throws BackendException;

    /** Returns the name of the active engine. */
    String engine();

    /**
     * Returns the {@link StoreFiles#format} of files that can replace this store, or null if the engine does not
     * support copying files. Any thread may call this method.
     */
    @Nullable
    String fileFormat();

    /**
     * Returns whether the active engine keeps its data after the process exits. A switch of engines may change the
     * result. Any thread may call this method.
     */
    boolean durable();

    /**
     * Returns whether a defragmentation or a switch of engines is running, so that other tasks that read the whole
     * store can be postponed. Any thread may call this method.
     */
    boolean moving();

    /**
     * Sets the callback that writes a checkpoint before the store switches to an engine that is not durable. A
     * checkpoint is a copy of the applied state on disk, from which the store can be rebuilt.
     *
     * @param checkpoint the callback, which runs on one of the store's background threads
     */
    void checkpointBy(Checkpoint checkpoint);

    /**
     * A callback with which the store's owner saves the state to disk before a switch to an engine that is not durable.
     */
    @FunctionalInterface
    interface Checkpoint {
        /**
         * Writes a checkpoint, and blocks until it is durable. Returns early if the watcher answers that it is no
         * longer needed.
         */
        void complete(Watcher watcher) throws BackendException;

        /** A listener for the progress of a checkpoint. */
        @FunctionalInterface
        interface Watcher {
            /**
             * Receives the progress a few times a second, on the thread that called {@link Checkpoint#complete}.
             *
             * @param bytes the number of bytes written so far
             * @param bytesTotal the size of the checkpoint, or 0 while it is unknown
             * @return whether the checkpoint is still wanted
             */
            boolean hear(long bytes, long bytesTotal);
        }
    }

    /**
     * Returns the failure that prevents further writes, or null if there is none. A full disk is reported as a
     * {@link NoSpaceException}.
     */
    @Nullable
    BackendException failure();

    /**
     * Returns whether a read of a record has failed since the store was opened, so that it may be damaged. Any thread
     * may call this method.
     */
    boolean readFailed();

    /**
     * Returns for how many milliseconds the engine has been busy with its current write or sync, or 0 if it is idle. Any
     * thread may call this method.
     */
    long writingMillis();

    /** Cancels a running move and closes the store. Blocks while the engine shuts down. Further calls do nothing. */
    @Override
    void close() throws BackendException;
}
