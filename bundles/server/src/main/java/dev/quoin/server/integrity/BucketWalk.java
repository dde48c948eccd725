package dev.quoin.server.integrity;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Reads the records of all buckets except {@link Bucket#KEY} in pieces, which verifies their checksums. It first drops the
 * engine's cache, so that the records come from the disk. One thread at a time.
 */
final class BucketWalk {

    private static final Bucket[] BUCKETS = Bucket.values();

    private final Supplier<StateStore> store;
    private boolean begun;
    private int bucket;
    private byte[] from = {};

    BucketWalk(Supplier<StateStore> store) {
        this.store = store;
    }

    /** Reads about {@code bytesMax} further bytes, and returns how many it read; 0 at the end. */
    long read(long bytesMax) throws BackendException {
        if (!begun) {
            begun = true;
            try (BackendSnapshot snapshot = store.get().pin()) {
                snapshot.forgetCached();
            }
        }
        long bytes = 0;
        while (bytes < bytesMax && bucket < BUCKETS.length) {
            if (BUCKETS[bucket] != Bucket.KEY) {
                bytes += readOn(bytesMax - bytes);
            } else {
                bucket++;
            }
        }
        return bytes;
    }

    private long readOn(long bytesMax) throws BackendException {
        long bytes = 0;
        try (BackendSnapshot snapshot = store.get().pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(BUCKETS[bucket], from, null)) {
            while (bytes < bytesMax) {
                if (!cursor.next()) {
                    bucket++;
                    from = new byte[0];
                    return bytes;
                }
                byte[] key = cursor.key();
                bytes += key.length + cursor.value().length;
                from = Arrays.copyOf(key, key.length + 1);
            }
        }
        return bytes;
    }
}
