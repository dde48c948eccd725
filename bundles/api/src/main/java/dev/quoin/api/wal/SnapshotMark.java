package dev.quoin.api.wal;

import dev.quoin.api.raft.ConfState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record in the write-ahead log which states that a snapshot was taken.
 *
 * @param index index of the last entry that the snapshot covers
 * @param term term of that entry
 * @param confState the membership at that entry, or null if the record has none, as in logs written by etcd before 3.5
 */
public record SnapshotMark(long index, long term, @Nullable ConfState confState) {

    /** The mark at the head of every new log. */
    public static final SnapshotMark NONE = new SnapshotMark(0, 0, null);

    /** The term of the entries that bootstrap a cluster. No leader is ever elected in it. */
    private static final long BOOTSTRAP_TERM = 1;

    /**
     * Returns whether the member's state can be rebuilt from the log's entries alone.
     *
     * <p>The log must reach back to the first entry, and must not have been created by {@code snapshot restore}. That
     * command starts a new log with only the bootstrap entries and a snapshot of them, so the restored keys are in the
     * database but in no entry.
     *
     * @param marks all marks of the log, as returned by {@link WriteAheadLogs#marks}
     */
    public static boolean wholeHistory(List<SnapshotMark> marks) {
        return marks.stream().anyMatch(mark -> mark.index == 0)
                && marks.stream().noneMatch(mark -> mark.term == BOOTSTRAP_TERM);
    }
}
