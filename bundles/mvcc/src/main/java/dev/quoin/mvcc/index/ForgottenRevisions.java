package dev.quoin.mvcc.index;

/**
 * Receives the revisions that a compaction removes from the index, in ascending order for each key. It must not block,
 * because the index is locked.
 */
@FunctionalInterface
public interface ForgottenRevisions {

    /** One revision, and whether it is a deletion. */
    void add(long main, int sub, boolean tombstone);

    /** Receives the many revisions of one key. The receiver may keep the cursor, and read it when the index is no longer locked. */
    default void addAll(KeyHistory history) {
        history.drainTo(this, history.remaining());
    }
}
