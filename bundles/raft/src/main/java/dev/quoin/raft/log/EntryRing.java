package dev.quoin.raft.log;

import dev.quoin.api.raft.Entry;
import dev.quoin.raft.invariant.Invariant;

/**
 * Consecutive entries in a ring: the entry with index i is in slot {@code i mod capacity}, a power of two. Appending,
 * truncating and dropping cost O(1) an entry, amortised over growing and shrinking.
 */
final class EntryRing {

    private static final int CAPACITY_MIN = 64;

    private Entry[] slots = new Entry[CAPACITY_MIN];
    private long first;
    private long next;
    private long bytes;

    EntryRing(long firstIndex) {
        first = firstIndex;
        next = firstIndex;
    }

    /** The index of the first entry, or of the next one if there is none. */
    long first() {
        return first;
    }

    long last() {
        return next - 1;
    }

    Entry get(long index) {
        return slots[slot(index)];
    }

    /** The length of all entries' data. */
    long bytes() {
        return bytes;
    }

    void append(Entry entry) {
        Invariant.check(entry.index() == next, "entry appended out of order", entry.index(), next);
        if (next - first == slots.length) {
            resize(slots.length * 2);
        }
        slots[slot(next)] = entry;
        next++;
        bytes += entry.size();
    }

    /** Puts an entry in the place of the one with its index. */
    void replace(Entry entry) {
        Entry before = get(entry.index());
        Invariant.check(before.term() == entry.term(), "entry replaced by another", before.term(), entry.term());
        slots[slot(entry.index())] = entry;
        bytes += entry.size() - before.size();
    }

    /** Removes the entries from an index on. */
    void truncateFrom(long index) {
        clear(index, next);
        next = index;
    }

    /** Removes the entries up to and including an index. */
    void dropTo(long index) {
        clear(first, index + 1);
        first = index + 1;
        int capacity = slots.length;
        while (capacity > CAPACITY_MIN && next - first < capacity / 8) {
            capacity /= 2;
        }
        if (capacity < slots.length) {
            resize(capacity);
        }
    }

    /** Removes all entries; the next one has the given index. */
    void restartAt(long index) {
        slots = new Entry[CAPACITY_MIN];
        bytes = 0;
        first = index;
        next = index;
    }

    /** A copy of the entries in [from, to). */
    Entry[] copy(long from, long to) {
        Entry[] copy = new Entry[(int) (to - from)];
        int start = slot(from);
        int head = Math.min(copy.length, slots.length - start);
        System.arraycopy(slots, start, copy, 0, head);
        System.arraycopy(slots, 0, copy, head, copy.length - head);
        return copy;
    }

    private int slot(long index) {
        return (int) (index & (slots.length - 1));
    }

    @SuppressWarnings("NullAway") // slots outside [first, next) hold null and are never read
    private void clear(long from, long to) {
        for (long index = from; index < to; index++) {
            bytes -= get(index).size();
            slots[slot(index)] = null;
        }
    }

    private void resize(int capacity) {
        Entry[] entries = copy(first, next);
        slots = new Entry[capacity];
        for (Entry entry : entries) {
            slots[slot(entry.index())] = entry;
        }
    }
}
