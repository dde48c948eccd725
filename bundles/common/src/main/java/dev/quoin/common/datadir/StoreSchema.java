package dev.quoin.common.datadir;

/** The keys of etcd's bucket {@code meta}. Like the names of {@link DataLayout}, they are compile-time constants. */
public final class StoreSchema {
    /** The index of the last entry whose effect is in the store. */
    public static final String CONSISTENT_INDEX = "consistent_index";

    public static final String TERM = "term";
    public static final String CONF_STATE = "confState";
    public static final String STORAGE_VERSION = "storageVersion";

    /** The revision of the last compaction that has begun. */
    public static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    /** The revision of the last compaction that has deleted all its records. */
    public static final String FINISHED_COMPACTION = "finishedCompactRev";

    /** The revision at which members were restored separately, until they have agreed on a higher one. etcd ignores this key. */
    public static final String RESTORED_REVISION = "quoinRestoredRevision";

    private StoreSchema() {}
}
