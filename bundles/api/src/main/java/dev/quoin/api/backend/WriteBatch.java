package dev.quoin.api.backend;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A sequence of writes that an engine applies atomically. In {@link Backend#apply}, the engine reads them by calling
 * {@link #replay}.
 */
@ConsumerType
public interface WriteBatch {

    /** Returns the number of operations in the batch. */
    int size();

    /** Passes all operations to the visitor on the calling thread, in the order in which they were made. */
    void replay(Visitor visitor) throws BackendException;

    /**
     * The engine's receiver of a batch's operations. It must not change the arrays, and must copy those that it keeps.
     */
    interface Visitor {

        /** Sets the value of a key, replacing any previous value. */
        void put(Bucket bucket, byte[] key, byte[] value) throws BackendException;

        /**
         * Adds a key that is greater than all keys in the bucket. An engine may optimize this case, or treat it like
         * {@link #put}.
         */
        void append(Bucket bucket, byte[] key, byte[] value) throws BackendException;

        /** Removes a key, or does nothing if the key does not exist. */
        void delete(Bucket bucket, byte[] key) throws BackendException;
    }
}
