package dev.quoin.api.wal;

import dev.quoin.api.raft.ConfState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log's record that a snapshot was taken.
 *
 * @param index index of the last entry that the snapshot covers
 * @param term term of that entry
 * @param confState configuration at that entry; etcd writes it from 3.5 on, null before
 */
public record SnapshotMark(long index, long term, @Nullable ConfState confState) {

    /** The mark at the head of every new log. */
    public static final SnapshotMark NONE = new SnapshotMark(0, 0, null);

    /** The term of the entries that found a cluster; no leader is ever elected in it. */
    private static final long BOOTSTRAP_TERM = 1;

    /**
     * Whether the entries of a log are enough to build the member's state from nothing.
     *
     * <p>To reach back to the first entry is not enough. etcd's {@code snapshot restore} begins a new log with the initial
     * entries and a snapshot of them; all keys are in the database beside it, and in no entry.
     *
     * @param marks all that the log has, as {@link WriteAheadLogs#marks} returns them
     */
    public static boolean wholeHistory(List<SnapshotMark> marks) {
        return marks.stream().anyMatch(mark -> mark.index == 0)
                && marks.stream().noneMatch(mark -> mark.term == BOOTSTRAP_TERM);
    }
}
