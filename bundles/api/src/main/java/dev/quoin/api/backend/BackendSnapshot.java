package dev.quoin.api.backend;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A read-only view of a store at one point in time. Several threads may read it concurrently, and reads may block on
 * disk I/O. The code that obtained the snapshot must close it, because an open snapshot may prevent the engine from
 * reclaiming disk space.
 */
@ConsumerType
public interface BackendSnapshot extends AutoCloseable {

    /**
     * Returns the value of a key, or null if the key does not exist. The caller may keep the array, but must not change
     * it.
     */
    byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException;

    /**
     * Returns the length of a key's value in bytes, or -1 if the key does not exist. Override this method if the length
     * can be found without reading the value.
     */
    default int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        byte[] value = get(bucket, key);
        return value == null ? -1 : value.length;
    }

    /**
     * Opens a cursor over a range of keys in ascending order. The caller closes the cursor.
     *
     * @param from the start of the range, inclusive
     * @param to the end of the range, exclusive, or null to read to the end of the bucket
     */
    Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException;

    /**
     * Opens a cursor over all keys of a bucket, in ascending order, and the lengths of their values. The caller closes
     * the cursor. Override this method if the lengths can be found without reading and verifying the values.
     */
    default Lengths lengths(Bucket bucket) throws BackendException {
        Cursor cursor = scan(bucket, new byte[0], null);
        return new Lengths() {
            @Override
            public boolean next() throws BackendException {
                return cursor.next();
            }

            @Override
            public byte[] key() {
                return cursor.key();
            }

            @Override
            public int valueBytes() {
                return cursor.value().length;
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }

    /** Returns the files that hold this snapshot, or null if the store cannot be copied by copying its files. */
    default @Nullable StoreFiles files() throws BackendException {
        return null;
    }

    /**
     * Drops the engine's cache, so that later reads come from the files and are slower. The operating system's cache is
     * not affected, and a partly filled page may stay cached. An engine without files does nothing. Any thread may call
     * this method.
     */
    default void forgetCached() throws BackendException {}

    /**
     * Blocks for as long as the store's copy rate limit requires. A background task that copies this snapshot calls it
     * with the number of bytes that it has just written. Engines need not implement it.
     */
    default void throttle(long bytes) {}

    /** Returns the number of keys in a bucket. This may take time proportional to that number. */
    long count(Bucket bucket) throws BackendException;

    /** Releases the snapshot. Neither it nor its cursors may be read afterwards. A second call does nothing. */
    @Override
    void close();

    /** An iterator over key-value pairs, for use by one thread. It starts before the first pair. */
    interface Cursor extends AutoCloseable {

        /** Advances to the next key, and returns false if there is none. */
        boolean next() throws BackendException;

        /** Returns the current key. The caller may keep the array, but must not change it. */
        byte[] key();

        /** Returns the current value. The caller may keep the array, but must not change it. */
        byte[] value();

        /** Releases the cursor. The snapshot stays open. */
        @Override
        void close();
    }

    /** An iterator over keys and the lengths of their values, for use by one thread. It starts before the first key. */
    interface Lengths extends AutoCloseable {

        /** Advances to the next key, and returns false if there is none. */
        boolean next() throws BackendException;

        /** Returns the current key. The caller may keep the array, but must not change it. */
        byte[] key();

        /** Returns the length of the current value in bytes. */
        int valueBytes();

        /** Releases the cursor. The snapshot stays open. */
        @Override
        void close();
    }
}
