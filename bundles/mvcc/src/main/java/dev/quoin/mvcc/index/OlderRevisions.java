package dev.quoin.mvcc.index;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * All revisions but the newest of a {@link Leaf}'s keys, one after the other in one array: those of a key ascend, and
 * keys are in the leaf's order. This avoids an object for each key, each of which would add a reference from the old
 * generation to the young one that the garbage collector scans in its pauses.
 *
 * <p>Not thread-safe, but a read beside a writer terminates, possibly with garbage or an unchecked exception.
 */
final class OlderRevisions {

    /**
     * Maximum number of older revisions of one key. A key with more has a {@link KeyEntry}, which grows without moving the
     * revisions of other keys.
     */
    static final int KEY_MAX = 8;

    /** Each revision is packed into a long: the main revision, the sub revision, a tombstone bit and a lease bit. */
    private static final int MAIN_SHIFT = 18;

    private static final int SUB_SHIFT = 2;
    private static final int SUB_MASK = (1 << (MAIN_SHIFT - SUB_SHIFT)) - 1;
    private static final int TOMBSTONE = 2;
    private static final int LEASED = 1;

    private final byte[] counts = new byte[Node.CAPACITY];
    private long[] revisions = new long[4];
    private int used;

    private int start(int key) {
        int start = 0;
        for (int i = 0; i < key; i++) {
            start += counts[i];
        }
        return start;
    }

    /** The last revision of a key with a main of at most {@code revision}, or 0. */
    private long lastUpTo(int key, long revision) {
        int start = start(key);
        for (int i = start + counts[key] - 1; i >= start; i--) {
            if (revisions[i] >>> MAIN_SHIFT <= revision) {
                return revisions[i];
            }
        }
        return 0;
    }

    /** Whether a key was alive as of a revision before its newest. */
    boolean liveAt(int key, long revision) {
        long found = lastUpTo(key, revision);
        return found != 0 && (found & TOMBSTONE) == 0;
    }

    /** A key as of a revision before its newest, or null where it was not alive. */
    @Nullable
    KeyRevision at(int key, long revision, byte[] name) {
        long found = lastUpTo(key, revision);
        if (found == 0 || (found & TOMBSTONE) != 0) {
            return null;
        }
        return new KeyRevision(
                name, found >>> MAIN_SHIFT, (int) (found >>> SUB_SHIFT) & SUB_MASK, 0, 0, (found & LEASED) != 0);
    }

    /** Copies a key's older revisions into an empty entry. */
    void addTo(KeyEntry entry, int key) {
        int start = start(key);
        for (int i = start; i < start + counts[key]; i++) {
            long revision = revisions[i];
            int sub = (int) (revision >>> SUB_SHIFT) & SUB_MASK;
            entry.revision(
                    revision >>> MAIN_SHIFT, KeyEntry.tag(sub, (revision & TOMBSTONE) != 0, (revision & LEASED) != 0));
        }
    }

    /** Replaces a key's older revisions with those of {@code entry}, which may have at most {@link #KEY_MAX}. */
    void set(int key, KeyEntry entry) {
        int from = replace(key, entry.olderCount());
        for (int i = 0; i < counts[key]; i++) {
            int tag = entry.tagAt(i);
            revisions[from + i] = entry.mainAt(i) << MAIN_SHIFT
                    | (long) KeyEntry.sub(tag) << SUB_SHIFT
                    | (KeyEntry.tombstone(tag) ? TOMBSTONE : 0)
                    | (KeyEntry.leased(tag) ? LEASED : 0);
        }
    }

    /** Removes a key's older revisions, if it has any. */
    void clear(int key) {
        if (counts[key] > 0) {
            replace(key, 0);
        }
    }

    /** Resizes a key's part of the array to {@code count} revisions, and returns the offset of that part. */
    private int replace(int key, int count) {
        int from = start(key);
        if (count == counts[key]) {
            return from;
        }
        int moved = from + counts[key];
        int grown = used + count - counts[key];
        if (grown > revisions.length) {
            revisions = Arrays.copyOf(revisions, grown + (grown >> 2) + 8);
        }
        System.arraycopy(revisions, moved, revisions, from + count, used - moved);
        counts[key] = (byte) count;
        used = grown;
        return from;
    }

    /** Records that a key without older revisions was inserted at this position. */
    void keyInserted(int key) {
        System.arraycopy(counts, key, counts, key + 1, counts.length - 1 - key);
        counts[key] = 0;
    }

    /** The key at a position is taken out. */
    void keyRemoved(int key) {
        clear(key);
        System.arraycopy(counts, key + 1, counts, key, counts.length - 1 - key);
        counts[counts.length - 1] = 0;
    }

    /** Removes the older revisions of all keys at or after this position. */
    void truncate(int key) {
        used = start(key);
        Arrays.fill(counts, key, counts.length, (byte) 0);
    }

    /** Number of bytes that {@link #save} writes for so many keys. */
    int columnBytes(int keys) {
        return keys + used * Long.BYTES;
    }

    /** Writes the number of older revisions of each key, and then all the revisions. */
    void save(ByteBuffer target, int keys) {
        target.put(counts, 0, keys);
        target.asLongBuffer().put(revisions, 0, used);
        target.position(target.position() + used * Long.BYTES);
    }

    /** Reads the revisions that {@link #save} wrote. */
    static OlderRevisions of(ByteBuffer source, int keys) {
        OlderRevisions older = new OlderRevisions();
        source.get(older.counts, 0, keys);
        older.used = older.start(keys);
        older.revisions = new long[older.used];
        source.asLongBuffer().get(older.revisions);
        source.position(source.position() + older.used * Long.BYTES);
        return older;
    }
}
