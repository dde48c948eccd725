package dev.quoin.api.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.rpc.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The keys of a range at one revision, read lazily. While it is open its revision is pinned: a compaction waits, for a limited
 * time, before it deletes what the range needs. After that, reading throws {@link CompactedException}. One thread at a time.
 */
@ProviderType
public interface KeyRange extends AutoCloseable {
    /** The store's revision when the range was opened (not the one asked for). */
    long revision();

    /** Number of keys. */
    long count() throws CompactedException;

    /** Starts a pass over the key-values in key order. Each pass returns the same ones. */
    Cursor cursor(RangeContent content);

    /** Reads again, with its value, a key-value that a cursor returned. */
    KeyValue read(long modRevision, int position) throws CompactedException, BackendException;

    /** Releases the revision. Any thread, any number of times. */
    @Override
    void close();

    /** A range over key-values that are in memory already. */
    static KeyRange of(RangeResult result) {
        return new LoadedRange(result);
    }

    /** One pass over a range. */
    @ProviderType
    interface Cursor {
        /** What {@link #skip} returns at the end. */
        int END = -1;

        /** The next key-value, or null at the end. */
        @Nullable
        KeyValue next() throws CompactedException, BackendException;

        /** Passes the next key-value and returns its serialized size, or {@link #END}. May do without reading the value. */
        default int skip() throws CompactedException, BackendException {
            KeyValue keyValue = next();
            return keyValue == null ? END : keyValue.getSerializedSize();
        }

        /** With its modification revision, identifies the last key-value to {@link KeyRange#read}. */
        int position();
    }
}
