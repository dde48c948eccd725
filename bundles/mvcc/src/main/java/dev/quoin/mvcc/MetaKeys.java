package dev.quoin.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.common.datadir.StoreSchema;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Keys in the bucket {@code meta}. */
final class MetaKeys {

    static final String CONSISTENT_INDEX = StoreSchema.CONSISTENT_INDEX;
    static final String TERM = StoreSchema.TERM;
    static final String STORAGE_VERSION = StoreSchema.STORAGE_VERSION;

    private static final String SCHEDULED_COMPACTION = StoreSchema.SCHEDULED_COMPACTION;
    private static final String FINISHED_COMPACTION = StoreSchema.FINISHED_COMPACTION;

    private MetaKeys() {}

    /** Returns the main revision that is stored under {@code metaKey}, or -1 if the key is absent. */
    static long revision(BackendSnapshot store, byte[] metaKey) throws BackendException {
        return decode(store.get(Bucket.META, metaKey));
    }

    /** Returns the main revision under {@code metaKey} in the store's current state, or -1 if the key is absent. */
    static long revision(StateStore store, byte[] metaKey) throws BackendException {
        return decode(store.get(Bucket.META, metaKey));
    }

    private static long decode(byte @Nullable [] stored) {
        return stored == null ? -1 : RevisionKey.decode(stored).main();
    }

    static byte[] scheduledCompaction() {
        return SCHEDULED_COMPACTION.getBytes(StandardCharsets.UTF_8);
    }

    static byte[] finishedCompaction() {
        return FINISHED_COMPACTION.getBytes(StandardCharsets.UTF_8);
    }
}
