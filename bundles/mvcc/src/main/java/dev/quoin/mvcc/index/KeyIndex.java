package dev.quoin.mvcc.index;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.mvcc.checksum.Mix128;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys in bytewise order with their revisions. Point reads are optimistic; walks take the lock for a chunk at a time,
 * never longer.
 *
 * <p>Writing is for one thread at a time, compacting for another. Reading is for any, at a revision that is published and
 * not compacted.
 */
public final class KeyIndex {

    /** Most keys looked at under one hold of the lock: some 20 µs. */
    static final int CHUNK_KEYS_MAX = 256;

    /** For {@link #page} and {@link #count}: all changes of the revision count. */
    public static final int ALL_CHANGES = Integer.MAX_VALUE;

    /** Bytes of keys at which a page ends. */
    private static final Threshold PAGE_BYTES = Threshold.bytes("index-page", 32 << 10);

    private static final byte[] NO_KEY = {};

    private final StampedLock lock = new StampedLock();
    private final KeyTree tree;
    private final LiveKeys live;
    private final IndexFootprint footprint;

    /** Computes the serialized size of a put's key-value from the two fields that the index assigns. */
    @FunctionalInterface
    public interface RecordSize {
        int of(long created, long version);
    }

    /** Creates an empty index. */
    public KeyIndex() {
        this(new KeyTree(), new LiveKeys());
    }

    KeyIndex(KeyTree tree, LiveKeys live) {
        this.tree = tree;
        this.live = live;
        this.footprint = IndexFootprint.of(tree);
    }

    /** An estimate of the heap that the index takes. */
    public long heapBytes() {
        return footprint.index();
    }

    /** An estimate of the heap that the tombstones of the living keys of a range would take. */
    public long deletionBytes(byte[] from, byte @Nullable [] end) {
        long keys = from.length == 0 && end == null ? liveKeys() : count(from, end, Long.MAX_VALUE);
        return keys * IndexFootprint.REVISION_BYTES;
    }

    /** Leaves all keys to the garbage collector. Any later access to a key throws an {@link java.io.UncheckedIOException}. */
    public void release() {
        long stamp = lock.writeLock();
        tree.release();
        lock.unlockWrite(stamp);
    }

    /** Number of living keys, at the newest revision. */
    public long liveKeys() {
        long stamp = lock.readLock();
        try {
            return live.count();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** Returns the two halves of the checksum of the live keys at the newest revision. Each change updates it. */
    public long[] liveSum() {
        long stamp = lock.readLock();
        try {
            return live.sum();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** What a living key adds to {@link #liveSum()}. */
    public static Mix128 mix(Mix128 mix, byte[] key, long main, int sub, boolean leased, long created, long version) {
        return LiveKeys.mix(mix, key, new KeyRevision(key, main, sub, created, version, leased, 0));
    }

    /** Whether a key was alive at a revision and this change of it was the newest. */
    public boolean newestAt(byte[] key, long revision, long main, int sub) {
        KeyRevision found = get(key, revision);
        return found != null && found.main() == main && found.sub() == sub;
    }

    /** Returns the number of keys in the index, including deleted keys that are not compacted yet. */
    public int size() {
        long stamp = lock.readLock();
        try {
            return tree.size();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** A key as of a revision, or null where it was not alive. */
    public @Nullable KeyRevision get(byte[] key, long revision) {
        long stamp = lock.tryOptimisticRead();
        if (stamp != 0) {
            try {
                KeyRevision found = at(tree.find(key), revision, key);
                if (lock.validate(stamp)) {
                    return found;
                }
            } catch (RuntimeException e) {
                // A concurrent write invalidates the optimistic read, and any exception from it.
                if (lock.validate(stamp)) {
                    throw e;
                }
            }
        }
        stamp = lock.readLock();
        try {
            return at(tree.find(key), revision, key);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    private static @Nullable KeyRevision at(KeyTree.Place place, long revision, byte[] key) {
        return place.found() ? place.leaf().at(place.at(), revision, key) : null;
    }

    /**
     * Walks the keys that were alive at a revision.
     *
     * @param end exclusive, null for none
     * @param limit most keys added to {@code into}, 0 for all
     * @return number of keys in the range, whatever the limit
     */
    public long range(byte[] from, byte @Nullable [] end, long revision, long limit, List<KeyRevision> into) {
        long wanted = limit == 0 ? Long.MAX_VALUE : limit;
        return walk(from, end, (leaf, i) -> {
            if (!leaf.liveAt(i, revision)) {
                return false;
            }
            if (into.size() < wanted) {
                into.add(Objects.requireNonNull(leaf.at(i, revision, leaf.key(i))));
            }
            return true;
        });
    }

    /** Number of keys that were alive at a revision. */
    public long count(byte[] from, byte @Nullable [] end, long revision) {
        return walk(from, end, (leaf, i) -> leaf.liveAt(i, revision));
    }

    /** Number of keys that were alive after the first {@code changes} changes of a revision. */
    public long count(byte[] from, byte @Nullable [] end, long revision, int changes) {
        return changes == ALL_CHANGES
                ? count(from, end, revision)
                : walk(from, end, (leaf, i) -> leaf.entry(i).within(revision, changes, NO_KEY) != null);
    }

    /**
     * Adds the keys of at most one leaf that were alive after the first {@code changes} changes of a revision.
     *
     * @param end exclusive, null for none
     * @return key to go on with, null at the end
     */
    public byte @Nullable [] page(
            byte[] from, byte @Nullable [] end, long revision, int changes, Collection<KeyRevision> into) {
        long stamp = lock.readLock();
        try {
            KeyTree.Stop stop = tree.leafFor(from);
            Leaf leaf = stop.leaf();
            int bytes = 0;
            int i = leaf.search(from);
            for (i = i < 0 ? -i - 1 : i; i < leaf.count(); i++) {
                if (end != null && leaf.compare(i, end) >= 0) {
                    return null;
                }
                byte[] key = leaf.key(i);
                if (bytes >= PAGE_BYTES.get()) {
                    return key;
                }
                KeyRevision found = changes == ALL_CHANGES
                        ? leaf.at(i, revision, key)
                        : leaf.entry(i).within(revision, changes, key);
                if (found != null) {
                    into.add(found);
                    bytes += key.length;
                }
            }
            return stop.next();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** Passes the keys of a range whose newest change is at a revision to {@code action}, which must not block. */
    public void changedAt(byte[] from, byte @Nullable [] end, long revision, Consumer<byte[]> action) {
        walk(from, end, (leaf, i) -> {
            if (leaf.newestMain(i) == revision) {
                action.accept(leaf.key(i));
            }
            return false;
        });
    }

    /** Whether any key was alive at a revision. */
    public boolean anyLiveAt(long revision) {
        boolean[] found = new boolean[1];
        byte[] from = new byte[0];
        while (from != null && !found[0]) {
            Chunk chunk = chunk(from, null, (leaf, i) -> {
                found[0] |= leaf.liveAt(i, revision);
                return found[0];
            });
            from = chunk.next;
        }
        return found[0];
    }

    private interface Visitor {
        boolean counts(Leaf leaf, int i);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(long counted, byte @Nullable [] next) {}

    private long walk(byte[] from, byte @Nullable [] end, Visitor visitor) {
        long counted = 0;
        byte[] next = from;
        while (next != null && KeyTree.below(next, end)) {
            Chunk chunk = chunk(next, end, visitor);
            counted += chunk.counted;
            next = chunk.next;
        }
        return counted;
    }

    /** Visits one chunk of keys. A chunk consists of whole leaves, so that the next one begins at a separator. */
    private Chunk chunk(byte[] from, byte @Nullable [] end, Visitor visitor) {
        long counted = 0;
        int seen = 0;
        byte[] next = from;
        long stamp = lock.readLock();
        try {
            while (next != null && seen + Node.CAPACITY < CHUNK_KEYS_MAX && KeyTree.below(next, end)) {
                KeyTree.Stop stop = tree.leafFor(next);
                Leaf leaf = stop.leaf();
                seen++;
                byte[] after = stop.next();
                boolean mayEnd = after == null || !KeyTree.below(after, end);
                int i = leaf.search(next);
                for (i = i < 0 ? -i - 1 : i; i < leaf.count(); i++) {
                    if (mayEnd && end != null && leaf.compare(i, end) >= 0) {
                        return new Chunk(counted, null);
                    }
                    counted += visitor.counts(leaf, i) ? 1 : 0;
                    seen++;
                }
                next = after;
            }
            return new Chunk(counted, next);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /**
     * Adds a put.
     *
     * @param key not to be changed any more, since the answer shares it
     * @return the key as it is now
     */
    public KeyRevision put(byte[] key, long main, int sub, boolean leased, RecordSize size) {
        long stamp = lock.writeLock();
        try {
            KeyTree.Place place = tree.find(key);
            KeyEntry entry = place.entry();
            long before = place.found() ? IndexFootprint.indexBytes(key.length, entry) : 0;
            live.remove(key, entry);
            entry.put(main, sub, leased, size);
            footprint.add(IndexFootprint.indexBytes(key.length, entry) - before);
            live.add(key, entry);
            tree.set(place, key, entry);
            return entry.newest(key);
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /**
     * Serializes one leaf, with the history of its keys up to a revision.
     *
     * @param from the first key; empty for the first call
     * @param revision a revision that is not compacted
     * @return the key for the next call, or null after the last leaf
     */
    public byte @Nullable [] save(byte[] from, long revision, StoredPast past, IndexBlock into)
            throws BackendException {
        long stamp = lock.readLock();
        try {
            KeyTree.Stop current = tree.leafFor(from);
            into.add(current.leaf(), revision, past);
            return current.next();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /** Adds a tombstone. */
    public void tombstone(byte[] key, long main, int sub) {
        long stamp = lock.writeLock();
        try {
            KeyTree.Place place = tree.find(key);
            KeyEntry entry = place.entry();
            long before = place.found() ? IndexFootprint.indexBytes(key.length, entry) : 0;
            live.remove(key, entry);
            entry.tombstone(main, sub);
            footprint.add(IndexFootprint.indexBytes(key.length, entry) - before);
            tree.set(place, key, entry);
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /**
     * Whether a compaction to {@code revision} keeps a revision of a key; says the same before that compaction, after it,
     * and while it runs.
     */
    public boolean keeps(byte[] key, long revision, boolean keepTombstone, long main, int sub) {
        long stamp = lock.readLock();
        try {
            KeyTree.Place place = tree.find(key);
            return place.found() && place.leaf().entry(place.at()).keeps(revision, keepTombstone, main, sub);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    /**
     * Forgets what no reader at {@code revision} or later can see, for the keys of one leaf.
     *
     * @param from first key; an empty one to begin with
     * @param sink receives the dropped revisions
     * @return key to go on with, null at the end
     */
    public byte @Nullable [] compact(byte[] from, long revision, boolean keepTombstone, ForgottenRevisions sink) {
        List<byte[]> gone = new ArrayList<>();
        long stamp = lock.writeLock();
        try {
            KeyTree.Stop current = tree.leafFor(from);
            Leaf leaf = current.leaf();
            long freed = 0;
            for (int i = 0; i < leaf.count(); i++) {
                KeyEntry entry = leaf.entry(i);
                freed += IndexFootprint.indexBytes(leaf.keyLength(i), entry);
                if (entry.compact(revision, keepTombstone, sink)) {
                    gone.add(leaf.key(i));
                } else {
                    leaf.set(i, entry);
                    freed -= IndexFootprint.indexBytes(leaf.keyLength(i), entry);
                }
            }
            leaf.trim();
            footprint.add(-freed);
            for (byte[] key : gone) {
                tree.remove(key);
            }
            return current.next();
        } finally {
            lock.unlockWrite(stamp);
        }
    }
}
