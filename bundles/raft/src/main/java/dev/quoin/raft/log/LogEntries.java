package dev.quoin.raft.log;

import dev.quoin.api.raft.Entry;
import dev.quoin.raft.invariant.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of the log. Tens of thousands of applied entries are kept for lagging followers, and are seldom read.
 * They are packed into {@link Slab}s, so that the garbage collector does not mark and move each of them.
 */
final class LogEntries {

    private final List<Slab> packed = new ArrayList<>();
    private final EntryRing recent;
    private long first;
    private long bytes;

    LogEntries(long firstIndex) {
        first = firstIndex;
        recent = new EntryRing(firstIndex);
    }

    /** The index of the first entry, or of the next one if there is none. */
    long first() {
        return first;
    }

    long last() {
        return recent.last();
    }

    Entry get(long index) {
        return isPacked(index) ? slab(index).get(index) : recent.get(index);
    }

    long term(long index) {
        return isPacked(index) ? slab(index).term() : recent.get(index).term();
    }

    /** The length of an entry's data. */
    int size(long index) {
        return isPacked(index) ? slab(index).size(index) : recent.get(index).size();
    }

    /** The length of all entries' data. */
    long bytes() {
        return bytes;
    }

    private long bytes(long from, long to) {
        long sum = 0;
        for (long index = from; index < to; index++) {
            sum += size(index);
        }
        return sum;
    }

    void append(Entry entry) {
        recent.append(entry);
        bytes += entry.size();
    }

    /** Packs the entries up to and including an index. Only those after it may be removed by {@link #truncateFrom}. */
    void packTo(long index) {
        for (long next = recent.first(); next <= index; next++) {
            Entry entry = recent.get(next);
            if (packed.isEmpty() || !packed.get(packed.size() - 1).add(entry)) {
                packed.add(new Slab(entry));
            }
        }
        if (index >= recent.first()) {
            recent.dropTo(index);
        }
    }

    /** Removes the entries from an index on. */
    void truncateFrom(long index) {
        Invariant.check(!isPacked(index), "truncation of applied entries", index, recent.first());
        bytes -= bytes(index, last() + 1);
        recent.truncateFrom(index);
    }

    /** Removes the entries up to and including an index. */
    void dropTo(long index) {
        bytes -= bytes(first, index + 1);
        packTo(index);
        int gone = 0;
        while (gone < packed.size() && packed.get(gone).last() <= index) {
            gone++;
        }
        packed.subList(0, gone).clear();
        first = index + 1;
    }

    /** Removes all entries; the next one has the given index. */
    void restartAt(long index) {
        bytes = 0;
        packed.clear();
        recent.restartAt(index);
        first = index;
    }

    /** A copy of the entries in [from, to). */
    Entry[] copy(long from, long to) {
        long unpacked = Math.min(to, Math.max(from, recent.first()));
        Entry[] copy = new Entry[(int) (to - from)];
        for (long index = from; index < unpacked; index++) {
            copy[(int) (index - from)] = slab(index).get(index);
        }
        recent.copy(unpacked, to, copy);
        return copy;
    }

    private boolean isPacked(long index) {
        return index < recent.first();
    }

    private Slab slab(long index) {
        int low = 0;
        int high = packed.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (packed.get(middle).first() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return packed.get(low);
    }
}
