package dev.quoin.mvcc.index;

import dev.quoin.api.backend.BackendException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Leaves of an index, in order, as bytes. A leaf is written in columns, as it lies in memory, if all its keys fit into
 * them, and otherwise key by key. A long history follows its leaf in parts, so that no block grows with it.
 * The format is in {@code bundles/mvcc/FORMAT.md}.
 */
public final class IndexBlock {

    private static final byte COLUMNS = 0;
    private static final byte KEYS = 1;
    private static final byte MORE_REVISIONS = 2;
    private static final int FIRST_BYTES = 192 << 10;

    private ByteBuffer bytes = ByteBuffer.allocate(FIRST_BYTES);

    private final ArrayDeque<Unwritten> unwritten = new ArrayDeque<>();

    /** The remaining revisions of the key at a position of the last leaf. */
    private record Unwritten(int position, KeyHistory history, StoredPast.Origin origin) {}

    /** Returns whether the last leaf has more revisions, which {@link #continueLeaf} must add before another leaf. */
    public boolean hasUnfinishedLeaf() {
        return !unwritten.isEmpty();
    }

    /** Adds the next part of a long history. It needs no lock. */
    public void continueLeaf() {
        Unwritten next = unwritten.remove();
        room(1 + Integer.BYTES);
        bytes.put(MORE_REVISIONS).putInt(next.position);
        addPart(next);
    }

    /** Drops the bytes so far. */
    public void clear() {
        bytes.clear();
    }

    /** Number of bytes. */
    public int size() {
        return bytes.position();
    }

    /** All bytes so far. */
    public ByteBuffer bytes() {
        return bytes.duplicate().flip();
    }

    /** Adds what a leaf held at a revision. */
    void add(Leaf leaf, long revision, StoredPast past) throws BackendException {
        if (leaf.isWordsUpTo(revision)) {
            room(1 + leaf.columnBytes());
            bytes.put(COLUMNS);
            leaf.saveColumns(bytes);
            return;
        }
        room(1 + Integer.BYTES);
        bytes.put(KEYS);
        int at = bytes.position();
        bytes.putInt(0);
        int count = 0;
        for (int i = 0; i < leaf.count(); i++) {
            KeyEntry entry = leaf.entry(i);
            int revisions = entry.countUpTo(revision);
            if (revisions > 0) {
                byte[] key = leaf.key(i);
                room(Integer.BYTES + key.length);
                bytes.putInt(key.length).put(key);
                addPart(new Unwritten(count++, entry.oldest(revisions), entry.originAt(revisions - 1, past)));
            }
        }
        bytes.putInt(at, count);
    }

    private void addPart(Unwritten key) {
        int revisions = Math.min(key.history.remaining(), KeyHistory.SHORT_MAX.get());
        room(3 * Long.BYTES + revisions * (Long.BYTES + 2 * Integer.BYTES));
        bytes.putInt(revisions - 1);
        key.history.read(
                revisions, (main, tag, size) -> bytes.putLong(main).putInt(tag).putInt(size));
        bytes.putLong(key.origin.created()).putLong(key.origin.version());
        if (key.history.remaining() > 0) {
            unwritten.addFirst(key);
        }
    }

    private void room(int wanted) {
        if (bytes.remaining() < wanted) {
            int size = Math.max(2 * bytes.capacity(), bytes.position() + wanted);
            bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), size)).position(bytes.position());
        }
    }

    /** Reads the next leaf of a block's bytes, which may be empty, or the next part of the last one. */
    static void readNext(ByteBuffer block, List<Leaf> leaves) {
        byte kind = block.get();
        if (kind == MORE_REVISIONS) {
            Leaf last = leaves.get(leaves.size() - 1);
            int position = block.getInt();
            last.set(position, readPart(block, last.entry(position)));
        } else {
            leaves.add(kind == COLUMNS ? Leaf.ofColumns(block) : readKeys(block));
        }
    }

    private static Leaf readKeys(ByteBuffer block) {
        Leaf leaf = new Leaf();
        for (int left = block.getInt(); left > 0; left--) {
            byte[] key = new byte[block.getInt()];
            block.get(key);
            leaf.insert(leaf.count(), key, readPart(block, new KeyEntry()));
        }
        return leaf;
    }

    private static KeyEntry readPart(ByteBuffer block, KeyEntry entry) {
        for (int left = block.getInt(); left >= 0; left--) {
            long main = block.getLong();
            entry.push(main, block.getInt(), block.getInt());
        }
        entry.origin(block.getLong(), block.getLong());
        return entry;
    }
}
