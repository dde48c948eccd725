package dev.quoin.api.mvcc;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A serializable view of the in-memory key index at one revision. {@link MvccStores} can restore the index from it
 * without reading the stored records.
 */
@ConsumerType
public interface IndexImage {

    /**
     * Writes the image while the store keeps serving requests. A concurrent compaction makes the image unusable, which
     * is detected when it is read. Call this once, on a thread that may block, while the snapshot passed to
     * {@link MvccStore#indexImage} is open.
     */
    void writeTo(WritableByteChannel target) throws IOException;

    /**
     * Returns whether the bytes that {@link #writeTo} has written are usable, and may also be passed to
     * {@link MvccStores} with a later state of the same store.
     */
    default boolean reusable() {
        return false;
    }
}
