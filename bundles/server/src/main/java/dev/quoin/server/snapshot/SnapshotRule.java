package dev.quoin.server.snapshot;

import dev.quoin.api.jvm.MemberJvm;

/**
 * Decides after how many bytes of log a snapshot is due, so that a start has little to replay.
 *
 * <p>The interval is a quarter of the database's size in use, but at least 8 MiB and four times the v2 store, and at
 * most 32 MiB or a sixteenth of the heap. {@code --snapshot-count} may cause a snapshot sooner.
 */
public final class SnapshotRule {

    /** The longest interval: the same for every heap from 512 MiB on. */
    public static final long INTERVAL_BYTES_MAX = Math.min(32L << 20, MemberJvm.heapBytes() / 16);

    /** Even the snapshot of an empty store costs several syncs. */
    private static final long INTERVAL_BYTES_MIN = 8L << 20;

    private static final int STORE_TO_LOG = 4;

    /** An early snapshot writes at most a quarter as much as the log before it. */
    private static final int TREE_TO_LOG = 4;

    private SnapshotRule() {}

    /**
     * Returns how many bytes of entries lie between two snapshots.
     *
     * @param treeBytes the size of the v2 tree with its history, which each snapshot writes anew
     */
    public static long intervalBytes(long storeBytes, long treeBytes) {
        long wanted = Math.max(storeBytes / STORE_TO_LOG, TREE_TO_LOG * treeBytes);
        return Math.min(INTERVAL_BYTES_MAX, Math.max(INTERVAL_BYTES_MIN, wanted));
    }
}
