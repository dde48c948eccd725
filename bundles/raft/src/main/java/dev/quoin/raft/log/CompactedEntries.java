package dev.quoin.raft.log;

import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.SnapshotSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries before the {@link RaftLog} that the owner can still supply. There are none unless it has a {@link LogSource}. */
public final class CompactedEntries {

    private final @Nullable LogSource source;

    public CompactedEntries(SnapshotSource snapshots) {
        source = snapshots instanceof LogSource log ? log : null;
    }

    /** The term at an index, or {@link RaftLog#UNKNOWN_TERM} if the entries after it are gone. */
    public long term(long index) {
        long term = source == null ? LogSource.UNKNOWN_TERM : source.term(index);
        return term == LogSource.UNKNOWN_TERM ? RaftLog.UNKNOWN_TERM : term;
    }

    /** The highest index at or below {@code index} whose term is unknown or at most {@code term}. */
    public long findConflictByTerm(long index, long term) {
        long low = Math.min(0, index);
        long high = index;
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (term(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The entries from an index on, as many as fit into a size and at least one. Empty while they are being read. */
    public List<Entry> entriesWithin(long follower, long from, long bytesMax) {
        List<Entry> entries = source == null ? List.of() : source.entries(follower, from);
        int count = 0;
        long bytes = 0;
        while (count < entries.size()) {
            bytes += entries.get(count).size() + RaftLog.ENTRY_OVERHEAD_BYTES;
            if (bytes > bytesMax && count > 0) {
                break;
            }
            count++;
        }
        return List.copyOf(entries.subList(0, count));
    }
}
