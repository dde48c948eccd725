package dev.quoin.api.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The keys of a range at one revision, which are read on demand. One thread at a time may read them, and reads may
 * block on disk I/O. The code that opened the range must close it.
 *
 * <p>While the range is open, a compaction waits for a limited time before it deletes records that the range needs.
 * After that time, reading throws {@link CompactedException}.
 */
@ConsumerType
public interface KeyRange extends AutoCloseable {
    /**
     * Returns the store's current revision at the time the range was opened, which may differ from the requested
     * revision.
     */
    long revision();

    /** Returns the number of keys in the range. */
    long count() throws CompactedException;

    /**
     * Returns a new cursor over the key-values in key order. Every cursor of this range returns the same key-values.
     */
    Cursor cursor(RangeContent content);

    /**
     * Rereads a key-value that a cursor has returned, including its value.
     *
     * @param modRevision the key-value's modification revision
     * @param position the {@link Cursor#position} just after the cursor returned the key-value
     */
    KeyValue read(long modRevision, int position) throws CompactedException, BackendException;

    /**
     * Allows compaction to delete the range's records. Any thread may call this method, and further calls do nothing.
     */
    @Override
    void close();

    /** Returns a range over key-values that are in memory already. */
    static KeyRange of(RangeResult result) {
        return new LoadedRange(result);
    }

    /** An iterator over the key-values of a range. */
    @ConsumerType
    interface Cursor {
        /** The result of {@link #skip} when no key-value is left. */
        int END = -1;

        /** Returns the next key-value, or null at the end. */
        @Nullable
        KeyValue next() throws CompactedException, BackendException;

        /**
         * Skips the next key-value and returns its serialized size in bytes, or {@link #END} if there is none. An
         * implementation may avoid reading the value.
         */
        default int skip() throws CompactedException, BackendException {
            KeyValue keyValue = next();
            return keyValue == null ? END : keyValue.getSerializedSize();
        }

        /** Returns the position of the last key-value, which {@link KeyRange#read} needs to read it again. */
        int position();
    }
}
