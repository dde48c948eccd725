package dev.quoin.api.mvcc;

import dev.quoin.api.backend.BackendException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An incremental scan that verifies the records of an {@link MvccStore} against its key index. It covers the records
 * that existed when it began. It holds no snapshot between calls, and need not be closed. One thread at a time may use
 * it.
 */
@ConsumerType
public interface StoredWalk {

    /**
     * Reads and verifies the next records. This blocks on disk I/O.
     *
     * @param bytesMax the approximate number of key and value bytes to read; at least one record is read if any is left
     * @return the bytes read, 0 at the end
     * @throws dev.quoin.api.backend.CorruptRecordException if a record fails its checksum, or cannot be decoded
     */
    long read(long bytesMax) throws BackendException;

    /**
     * Returns a message for the operator if the records disagree with the key index. Returns null if they agree, if the
     * scan has not finished, or if a compaction has passed the revision at which the scan began.
     */
    @Nullable
    String difference();
}
