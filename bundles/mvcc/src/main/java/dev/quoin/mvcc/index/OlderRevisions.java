package dev.quoin.mvcc.index;

import dev.quoin.api.jvm.Threshold;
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
     * Maximum number of older revisions of a live key; a deleted key may have one more. Any other key has a {@link KeyEntry}, which grows without moving the
     * revisions of other keys.
     */
    static final Threshold KEY_MAX = Threshold.count("packed-revisions", 8);

    private final byte[] counts = new byte[Node.CAPACITY];

    /** Each revision as {@link KeyEntry#wordAt} gives it. */
    private long[] revisions = new long[4];

    /** The {@link KeyEntry#packedSizeAt} of each revision. */
    private int[] sizes = new int[4];

    private int used;

    private int start(int key) {
        int start = 0;
        for (int i = 0; i < key; i++) {
            start += counts[i];
        }
        return start;
    }

    /** Returns the offset of a key's last revision with a main of at most {@code revision}, or -1. */
    private int lastUpTo(int key, long revision) {
        int start = start(key);
        for (int i = start + counts[key] - 1; i >= start; i--) {
            if (KeyEntry.wordMain(revisions[i]) <= revision) {
                return i;
            }
        }
        return -1;
    }

    /** Whether a key was alive as of a revision before its newest. */
    boolean liveAt(int key, long revision) {
        int found = lastUpTo(key, revision);
        return found >= 0 && sizes[found] >= 0;
    }

    /** A key as of a revision before its newest, or null where it was not alive. */
    @Nullable
    KeyRevision at(int key, long revision, byte[] name) {
        int found = lastUpTo(key, revision);
        if (found < 0 || sizes[found] < 0) {
            return null;
        }
        long word = revisions[found];
        return new KeyRevision(
                name, KeyEntry.wordMain(word), KeyEntry.wordSub(word), 0, 0, KeyEntry.wordLeased(word), sizes[found]);
    }

    /** Copies a key's older revisions into an empty entry. */
    void addTo(KeyEntry entry, int key) {
        int start = start(key);
        for (int i = start; i < start + counts[key]; i++) {
            entry.packed(revisions[i], sizes[i]);
        }
    }

    /** Replaces a key's older revisions with those of {@code entry}, whose {@link KeyEntry#word()} must not be 0. */
    void set(int key, KeyEntry entry) {
        int from = replace(key, entry.olderCount());
        for (int i = 0; i < counts[key]; i++) {
            revisions[from + i] = entry.wordAt(i);
            sizes[from + i] = entry.packedSizeAt(i);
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
            revisions = Arrays.copyOf(revisions, grown + (grown >> 3) + 4);
            sizes = Arrays.copyOf(sizes, revisions.length);
        }
        System.arraycopy(revisions, moved, revisions, from + count, used - moved);
        System.arraycopy(sizes, moved, sizes, from + count, used - moved);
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

    /** Frees the room of revisions that were removed. Returns null if none is left, and otherwise this object. */
    @Nullable
    OlderRevisions trimmed() {
        if (used < revisions.length * 2 / 3) {
            revisions = Arrays.copyOf(revisions, used);
            sizes = Arrays.copyOf(sizes, used);
        }
        return used == 0 ? null : this;
    }

    /** Number of bytes that {@link #save} writes for so many keys. */
    int columnBytes(int keys) {
        return keys + used * (Long.BYTES + Integer.BYTES);
    }

    /** Writes the number of older revisions of each key, all the revisions, and then their sizes. */
    void save(ByteBuffer target, int keys) {
        target.put(counts, 0, keys);
        target.asLongBuffer().put(revisions, 0, used);
        target.position(target.position() + used * Long.BYTES);
        target.asIntBuffer().put(sizes, 0, used);
        target.position(target.position() + used * Integer.BYTES);
    }

    /** Reads the revisions that {@link #save} wrote. */
    static OlderRevisions of(ByteBuffer source, int keys) {
        OlderRevisions older = new OlderRevisions();
        source.get(older.counts, 0, keys);
        older.used = older.start(keys);
        older.revisions = new long[older.used];
        source.asLongBuffer().get(older.revisions);
        source.position(source.position() + older.used * Long.BYTES);
        older.sizes = new int[older.used];
        source.asIntBuffer().get(older.sizes);
        source.position(source.position() + older.used * Integer.BYTES);
        return older;
    }
}
