package dev.quoin.raft.log;

import dev.quoin.api.raft.Entry;
import java.util.List;

/**
 * The durable entries whose data has left the heap before they were applied. The ring keeps their terms and types, and the owner
 * supplies them again. They are consecutive, and follow all entries that were handed out for applying.
 */
final class UnloadedEntries {
    private static final byte[] NO_DATA = {};

    private final EntryRing ring;
    private final CompactedEntries source;
    private long first = 1;
    private long last;

    UnloadedEntries(EntryRing ring, CompactedEntries source) {
        this.ring = ring;
        this.source = source;
    }

    boolean contains(long index) {
        return index >= first && index <= last;
    }

    /** The end of the range [from, to) if it is cut before the first unloaded entry. */
    long loadedEnd(long from, long to) {
        return first <= last && from <= last ? Math.min(to, Math.max(from, first)) : to;
    }

    /** Drops the data of the next durable entries, as far as the owner offers to supply them. */
    void unload(long committed, long stable) {
        for (long next = (first <= last ? last : committed) + 1; next <= stable; next++) {
            long term = source.term(next);
            if (term == RaftLog.UNKNOWN_TERM || term != ring.get(next).term()) {
                return;
            }
            ring.replace(new Entry(ring.get(next).type(), term, next, NO_DATA));
            first = first <= last ? first : next;
            last = next;
        }
    }

    /** Takes back the next committed entries, if the owner has read them. */
    void load(long member, long committed) {
        if (first <= Math.min(last, committed)) {
            List<Entry> entries = source.entriesWithin(member, first, Long.MAX_VALUE);
            for (int i = 0; i < entries.size() && first <= Math.min(last, committed); i++) {
                ring.replace(entries.get(i));
                first++;
            }
        }
    }

    void truncateFrom(long index) {
        last = Math.min(last, index - 1);
    }
}
