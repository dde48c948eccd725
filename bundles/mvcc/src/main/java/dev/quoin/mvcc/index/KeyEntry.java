package dev.quoin.mvcc.index;

import dev.quoin.api.backend.BackendException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * All revisions of one key that are not compacted: the newest in fields, the others in one array. A {@link Leaf} keeps such an
 * entry only for keys that do not fit into its columns ({@link #word()}), so that a million keys are no million objects.
 * Not thread-safe; {@link KeyIndex} locks.
 *
 * <p>Invariants: revisions ascend; a tombstone is followed by a put; {@link #created} and {@link #version} describe the
 * newest revision and mean nothing where it is a tombstone. {@link #older} is null or {@code [n, main, tag, main, tag, …]}
 * with n pairs in use. A tag is a sub revision with flags; in that array its upper 32 bits hold the size of a put's key-value.
 */
final class KeyEntry {

    private static final int TOMBSTONE = 1 << 31;
    private static final int LEASED = 1 << 30;
    private static final int SUB_MASK = LEASED - 1;

    /**
     * A "word" packs a put's main revision, its sub revision and a lease bit into one long. This is the width of the sub
     * revision. A tombstone's word has only the main revision, because one deletion may have millions of sub revisions.
     */
    private static final int WORD_SUB_BITS = 16;

    private static final int WORD_MAIN_SHIFT = WORD_SUB_BITS + 1;
    private static final long WORD_MAIN_MAX = Long.MAX_VALUE >>> WORD_MAIN_SHIFT;
    private static final int WORD_SUB_MAX = (1 << WORD_SUB_BITS) - 1;

    /**
     * An "origin" packs a key's age (main revision minus create revision) and its version into one long. This is the width
     * of the version.
     */
    private static final int ORIGIN_VERSION_BITS = 24;

    private static final long ORIGIN_AGE_MAX = Long.MAX_VALUE >>> ORIGIN_VERSION_BITS;
    private static final int ORIGIN_VERSION_MAX = (1 << ORIGIN_VERSION_BITS) - 1;

    /** The array of older revisions doubles until it holds this many, and then grows by a quarter. */
    private static final int DOUBLED_MAX = 64;

    private long main;
    private int tag;
    private int size;
    private long created;
    private long version;
    private long @Nullable [] older;

    /** An entry that nothing was written to yet. */
    KeyEntry() {}

    /** Appends a revision, given in the packed forms of {@link #wordAt} and {@link #packedSizeAt}. */
    void packed(long word, int packedSize) {
        if (packedSize < 0) {
            tombstone(wordMain(word), ~packedSize);
        } else {
            push(wordMain(word), tag(wordSub(word), false, wordLeased(word)), packedSize);
        }
    }

    /** Appends the newest revision like {@link #packed}, with its {@link #origin()}. */
    void newest(long word, int packedSize, long origin) {
        packed(word, packedSize);
        origin(originCreated(word, origin), originVersion(origin));
    }

    /**
     * Returns the newest revision packed into a long. Returns 0 if the entry does not fit into a leaf's columns: a number is
     * too large for its bits, or there are too many older revisions. An entry that fits still fits when its key is deleted.
     */
    long word() {
        int count = olderCount();
        boolean fits = main <= WORD_MAIN_MAX
                && count <= OlderRevisions.KEY_MAX.get() + (live() ? 0 : 1)
                && (!live() || (version <= ORIGIN_VERSION_MAX && main - created <= ORIGIN_AGE_MAX));
        for (int i = 0; fits && i <= count; i++) {
            fits = tombstone(tagAt(i)) || sub(tagAt(i)) <= WORD_SUB_MAX;
        }
        return fits ? wordAt(count) : 0;
    }

    /** Returns the word of the revision at position {@code i}. It is valid only if {@link #word()} is not 0. */
    long wordAt(int i) {
        int found = tagAt(i);
        long ofPut = tombstone(found) ? 0 : ((long) sub(found) << 1) | (leased(found) ? 1 : 0);
        return (mainAt(i) << WORD_MAIN_SHIFT) | ofPut;
    }

    /** Returns the size of the put at position {@code i}. For a tombstone it is negative: the complement of the sub revision. */
    int packedSizeAt(int i) {
        return tombstone(tagAt(i)) ? ~sub(tagAt(i)) : sizeAt(i);
    }

    /** Returns the serialized size of the key-value at position {@code i}, or 0 for a tombstone. */
    int sizeAt(int i) {
        long[] array = older;
        return array == null || i == count(array) ? size : (int) (array[2 * i + 2] >>> Integer.SIZE);
    }

    static int tag(int sub, boolean tombstone, boolean leased) {
        return sub | (tombstone ? TOMBSTONE : 0) | (leased ? LEASED : 0);
    }

    static int sub(int tag) {
        return tag & SUB_MASK;
    }

    static boolean tombstone(int tag) {
        return tag < 0;
    }

    static boolean leased(int tag) {
        return (tag & LEASED) != 0;
    }

    /**
     * Returns the key's age and version packed into a long, or 0 if the key is deleted or its newest put created it. It is valid only if
     * {@link #word()} is not 0.
     */
    long origin() {
        return !live() || (version == 1 && created == main) ? 0 : ((main - created) << ORIGIN_VERSION_BITS) | version;
    }

    static long wordMain(long word) {
        return word >>> WORD_MAIN_SHIFT;
    }

    static int wordSub(long word) {
        return (int) (word >>> 1) & WORD_SUB_MAX;
    }

    static boolean wordLeased(long word) {
        return (word & 1) != 0;
    }

    private static long originCreated(long word, long origin) {
        return wordMain(word) - (origin >>> ORIGIN_VERSION_BITS);
    }

    private static long originVersion(long origin) {
        return origin == 0 ? 1 : origin & ORIGIN_VERSION_MAX;
    }

    /** Unpacks a {@link #word()} and an {@link #origin()} into a {@link KeyRevision}. */
    static KeyRevision revision(long word, int size, long origin, byte[] key) {
        return new KeyRevision(
                key,
                wordMain(word),
                wordSub(word),
                originCreated(word, origin),
                originVersion(origin),
                wordLeased(word),
                size);
    }

    /** Returns the number of revisions with a main of at most {@code revision}. */
    int countUpTo(long revision) {
        return 1 + (main <= revision ? olderCount() : lastUpTo(older, revision));
    }

    /** Returns a cursor over the oldest revisions, of which there must be at least one. Later changes do not affect it. */
    KeyHistory oldest(int count) {
        return new KeyHistory(this, older, count);
    }

    /** Returns the create revision and version that the key had at position {@code i}. */
    StoredPast.Origin originAt(int i, StoredPast past) throws BackendException {
        return i == olderCount() || tombstone(tagAt(i))
                ? new StoredPast.Origin(created, version)
                : past.of(mainAt(i), sub(tagAt(i)));
    }

    /** Number of revisions but the newest. */
    int olderCount() {
        return count(older);
    }

    /** Returns the main revision at position {@code i}, oldest first. The newest is at {@link #olderCount()}. */
    long mainAt(int i) {
        return mainAt(older, i);
    }

    /** Tag at a position. */
    int tagAt(int i) {
        return tagAt(older, i);
    }

    long created() {
        return created;
    }

    long version() {
        return version;
    }

    /** Sets the create revision and the version that belong to the newest revision. */
    void origin(long newCreated, long newVersion) {
        created = newCreated;
        version = newVersion;
    }

    boolean live() {
        return main != 0 && tag >= 0;
    }

    void put(long newMain, int sub, boolean leased, KeyIndex.RecordSize newSize) {
        long newCreated = live() ? created : newMain;
        long newVersion = live() ? version + 1 : 1;
        restore(newMain, sub, leased, newCreated, newVersion, newSize.of(newCreated, newVersion));
    }

    /** Adds a put like {@link #put}, but takes the create revision and version from its stored record. */
    void restore(long newMain, int sub, boolean leased, long recordCreated, long recordVersion, int recordSize) {
        push(newMain, tag(sub, false, leased), recordSize);
        created = recordCreated;
        version = recordVersion;
    }

    void tombstone(long newMain, int sub) {
        push(newMain, tag(sub, true, false), 0);
    }

    /** Adds a revision as {@link #mainAt}, {@link #tagAt} and {@link #sizeAt} gave it. */
    void push(long newMain, int newTag, int newSize) {
        int newSub = sub(newTag);
        if (newMain < main || (newMain == main && newSub <= sub(tag))) {
            throw new IllegalStateException("revision " + newMain + "." + newSub + " after " + main + "." + sub(tag));
        }
        if (main != 0) {
            long[] array = older;
            if (array == null) {
                array = new long[3];
            } else if (2 * (int) array[0] + 1 == array.length) {
                // A key with millions of revisions has no room for an array of twice the size beside this one.
                int pairs = (int) array[0];
                array = Arrays.copyOf(array, 2 * (pairs + (pairs < DOUBLED_MAX ? pairs : pairs / 4)) + 1);
            }
            int end = 2 * (int) array[0] + 1;
            array[end] = main;
            array[end + 1] = ((long) size << Integer.SIZE) | Integer.toUnsignedLong(tag);
            array[0]++;
            older = array;
        }
        main = newMain;
        tag = newTag;
        size = newSize;
    }

    /** The key as of a revision, or null where it was not alive. */
    @Nullable
    KeyRevision at(long revision, byte[] key) {
        return within(revision, KeyIndex.ALL_CHANGES, key);
    }

    /** The key as it was after the first {@code changes} changes of a revision, or null where it was not alive. */
    @Nullable
    KeyRevision within(long revision, int changes, byte[] key) {
        int i = main <= revision ? olderCount() : lastUpTo(older, revision);
        while (i >= 0 && mainAt(i) == revision && sub(tagAt(i)) >= changes) {
            i--;
        }
        if (i < 0 || tombstone(tagAt(i))) {
            return null;
        }
        return i == olderCount()
                ? newest(key)
                : new KeyRevision(key, mainAt(i), sub(tagAt(i)), 0, 0, leased(tagAt(i)), sizeAt(i));
    }

    /** Whether the key was alive as of a revision. */
    boolean liveAt(long revision) {
        if (main <= revision) {
            return live();
        }
        long[] array = older;
        int i = lastUpTo(array, revision);
        return array != null && i >= 0 && (int) array[2 * i + 2] >= 0;
    }

    KeyRevision newest(byte[] key) {
        return new KeyRevision(key, main, sub(tag), created, version, leased(tag), size);
    }

    /**
     * Returns whether the wanted revision is the key's last one at or below {@code revision}, and survives a compaction to
     * it. A put survives; a tombstone does only if it is exactly at {@code revision} and {@code keepTombstone} is set.
     */
    boolean keeps(long revision, boolean keepTombstone, long wantedMain, int wantedSub) {
        long[] array = older;
        int i = main <= revision ? count(array) : lastUpTo(array, revision);
        return i >= 0
                && mainAt(array, i) == wantedMain
                && sub(tagAt(array, i)) == wantedSub
                && (tagAt(array, i) >= 0 || (keepTombstone && wantedMain == revision));
    }

    /**
     * Forgets what no reader at {@code revision} or later can see.
     *
     * @param sink receives the dropped revisions, in order
     * @return whether nothing is left, so that the key is to be removed
     */
    boolean compact(long revision, boolean keepTombstone, ForgottenRevisions sink) {
        long[] array = older;
        int count = count(array);
        int last = main <= revision ? count : lastUpTo(array, revision);
        if (last < 0) {
            return false;
        }
        boolean dropLast = tombstone(tagAt(array, last)) && !(keepTombstone && mainAt(array, last) == revision);
        int dropped = dropLast ? last + 1 : last;
        if (dropped > KeyHistory.SHORT_MAX.get()) {
            sink.addAll(oldest(dropped));
        } else if (dropped > 0) {
            oldest(dropped).drainTo(sink, dropped);
        }
        return dropOldest(dropped);
    }

    /** Forgets a number of the oldest revisions. Returns true if that is all of them, so that the key is to be removed. */
    boolean dropOldest(int dropped) {
        long[] array = older;
        int count = count(array);
        if (dropped > count) {
            return true;
        }
        if (dropped == count) {
            older = null;
        } else if (dropped > 0 && array != null) {
            long[] rest = new long[2 * (count - dropped) + 1];
            rest[0] = (long) count - dropped;
            System.arraycopy(array, 2 * dropped + 1, rest, 1, rest.length - 1);
            older = rest;
        }
        return false;
    }

    private long mainAt(long @Nullable [] array, int i) {
        return array == null || i == count(array) ? main : array[2 * i + 1];
    }

    private int tagAt(long @Nullable [] array, int i) {
        return array == null || i == count(array) ? tag : (int) array[2 * i + 2];
    }

    private static int count(long @Nullable [] array) {
        return array == null ? 0 : (int) array[0];
    }

    /** Position of the last older revision with a main of at most {@code revision}, or -1. */
    private static int lastUpTo(long @Nullable [] array, long revision) {
        if (array == null) {
            return -1;
        }
        int low = 0;
        int high = (int) array[0] - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (array[2 * middle + 1] <= revision) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }
}
