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

    void append(Entry entry) {
        Invariant.check(entry.index() == next, "entry appended out of order", entry.index(), next);
        if (next - first == slots.length) {
            resize(slots.length * 2);
        }
        slots[slot(next)] = entry;
        next++;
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
        first = index;
        next = index;
    }

    /** Copies the entries in [from, to) to the end of an array. */
    void copy(long from, long to, Entry[] target) {
        int count = (int) (to - from);
        if (count > 0) {
            int start = slot(from);
            int head = Math.min(count, slots.length - start);
            System.arraycopy(slots, start, target, target.length - count, head);
            System.arraycopy(slots, 0, target, target.length - count + head, count - head);
        }
    }

    private int slot(long index) {
        return (int) (index & (slots.length - 1));
    }

    @SuppressWarnings("NullAway") // slots outside [first, next) hold null and are never read
    private void clear(long from, long to) {
        for (long index = from; index < to; index++) {
            slots[slot(index)] = null;
        }
    }

    private void resize(int capacity) {
        Entry[] entries = new Entry[(int) (next - first)];
        copy(first, next, entries);
        slots = new Entry[capacity];
        for (Entry entry : entries) {
            slots[slot(entry.index())] = entry;
        }
    }
}
