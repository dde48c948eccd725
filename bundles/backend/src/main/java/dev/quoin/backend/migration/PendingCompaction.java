package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.common.datadir.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A compaction that has been acknowledged but has not deleted its records yet. A defragmentation that started now would
 * copy them, and "compact, defrag, disarm" would not free the space.
 */
final class PendingCompaction {
    private static final byte[] SCHEDULED = StoreSchema.SCHEDULED_COMPACTION.getBytes(StandardCharsets.UTF_8);
    private static final byte[] FINISHED = StoreSchema.FINISHED_COMPACTION.getBytes(StandardCharsets.UTF_8);

    private final StateStore store;
    private final long revision;

    /** The compaction scheduled last; later ones are not waited for. */
    PendingCompaction(StateStore store) throws BackendException {
        this.store = store;
        this.revision = revision(store, SCHEDULED);
    }

    long revision() {
        return revision;
    }

    boolean finished() throws BackendException {
        return revision(store, FINISHED) >= revision;
    }

    private static long revision(StateStore store, byte[] key) throws BackendException {
        byte[] value = store.get(Bucket.META, key);
        return value == null || value.length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(value).getLong();
    }
}
