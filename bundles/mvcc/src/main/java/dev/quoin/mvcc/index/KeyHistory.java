package dev.quoin.mvcc.index;

import dev.quoin.api.jvm.Threshold;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the oldest revisions of one key. It shares the index's array instead of copying it, and needs no lock: the index only
 * appends to that array, or replaces it. One thread at a time may use it.
 */
public final class KeyHistory {
    /** Up to this many revisions of a key are copied while the index is locked. */
    static final Threshold SHORT_MAX = Threshold.count("short-history", 256);

    /** The array of {@link KeyEntry}, which has all of these revisions but perhaps the last. */
    private final long @Nullable [] older;

    private final int count;
    private final long lastMain;
    private final int lastTag;
    private final int lastSize;
    private int position;

    KeyHistory(KeyEntry entry, long @Nullable [] older, int count) {
        this.older = older;
        this.count = count;
        this.lastMain = entry.mainAt(count - 1);
        this.lastTag = entry.tagAt(count - 1);
        this.lastSize = entry.sizeAt(count - 1);
    }

    /** Returns the number of revisions that have not been read. */
    public int remaining() {
        return count - position;
    }

    /** Passes at most {@code limit} of the next revisions to a sink. */
    public void drainTo(ForgottenRevisions sink, int limit) {
        read(limit, (main, tag, size) -> sink.add(main, KeyEntry.sub(tag), KeyEntry.tombstone(tag)));
    }

    /** Receives a revision in the form of {@link KeyEntry#push}. */
    interface Visitor {
        void visit(long main, int tag, int size);
    }

    void read(int limit, Visitor visitor) {
        for (int end = position + Math.min(limit, remaining()); position < end; position++) {
            if (older == null || position == count - 1) {
                visitor.visit(lastMain, lastTag, lastSize);
            } else {
                long sizeAndTag = older[2 * position + 2];
                visitor.visit(older[2 * position + 1], (int) sizeAndTag, (int) (sizeAndTag >>> Integer.SIZE));
            }
        }
    }
}
