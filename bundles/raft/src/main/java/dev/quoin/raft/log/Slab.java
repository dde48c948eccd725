package dev.quoin.raft.log;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import java.util.Arrays;

/** Consecutive entries of one type and term. One array holds their data, another the offset at which each ends. */
final class Slab {

    private static final int BYTES_MIN = 4 << 10;

    /** Room for some hundred entries. A larger entry gets a slab of its own, which shares the entry's array. */
    private static final int BYTES_MAX = 256 << 10;

    private static final int ENDS_MIN = 16;

    private final EntryType type;
    private final long term;
    private final long first;
    private byte[] bytes;
    private int[] ends = new int[ENDS_MIN];
    private int count;

    /** A slab that begins with this entry. */
    Slab(Entry entry) {
        type = entry.type();
        term = entry.term();
        first = entry.index();
        if (entry.size() > BYTES_MAX) {
            bytes = entry.data();
            ends[count++] = bytes.length;
        } else {
            bytes = new byte[Math.max(BYTES_MIN, entry.size())];
            put(entry.data());
        }
    }

    long first() {
        return first;
    }

    long last() {
        return first + count - 1;
    }

    long term() {
        return term;
    }

    /** Appends the next entry; false if its type or term differs, or the slab is full. */
    boolean add(Entry entry) {
        int needed = end(count) + entry.size();
        if (entry.term() != term || entry.type() != type || needed > BYTES_MAX) {
            return false;
        }
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(BYTES_MAX, Math.max(needed, 2 * bytes.length)));
        }
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
        }
        put(entry.data());
        return true;
    }

    private void put(byte[] data) {
        int start = end(count);
        System.arraycopy(data, 0, bytes, start, data.length);
        ends[count++] = start + data.length;
    }

    Entry get(long index) {
        int position = (int) (index - first);
        byte[] data = bytes.length > BYTES_MAX ? bytes : Arrays.copyOfRange(bytes, end(position), ends[position]);
        return new Entry(type, term, index, data);
    }

    /** The length of an entry's data. */
    int size(long index) {
        int position = (int) (index - first);
        return ends[position] - end(position);
    }

    /** The offset at which the data of the entries before this position ends. */
    private int end(int position) {
        return position == 0 ? 0 : ends[position - 1];
    }
}
