package dev.quoin.api.mvcc;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import org.osgi.annotation.versioning.ConsumerType;

/** The service that opens an {@link MvccStore} on a {@link StateStore}. The caller closes both stores. */
@ConsumerType
public interface MvccStores {

    /**
     * Opens the key-value store: reads its revisions and leases, rebuilds the key index, and resumes an unfinished
     * compaction. This blocks for a time proportional to the number of revisions. Closing {@code store} cancels it.
     */
    MvccStore open(StateStore store, MvccOptions options) throws IOException;

    /**
     * Opens the key-value store with a saved key index, which avoids reading the records. If the saved index is
     * unusable, it is ignored and the index is rebuilt from the records.
     *
     * @param index the bytes written by an {@link IndexImage} of the same state, or by a
     *     {@link IndexImage#reusable reusable} one of an earlier state of the same store
     */
    default MvccStore open(StateStore store, MvccOptions options, ReadableByteChannel index) throws IOException {
        return open(store, options);
    }

    /**
     * Opens the key-value store while the underlying store is being restored. All buckets except {@link Bucket#KEY}
     * must already be filled. This method scans that bucket of {@code records} once, from start to end, instead of
     * reading it from the store.
     *
     * @param records a snapshot whose cursor over {@link Bucket#KEY} also writes each record to the store; it is not
     *     used after this call
     */
    default MvccStore open(StateStore store, MvccOptions options, BackendSnapshot records) throws IOException {
        try (BackendSnapshot.Cursor cursor = records.scan(Bucket.KEY, new byte[0], null)) {
            boolean more = cursor.next();
            while (more) {
                more = cursor.next();
            }
        }
        return open(store, options);
    }
}
