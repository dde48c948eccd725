package dev.quoin.mvcc;

/** The store's current and compacted revisions. Any thread may read them. */
final class Revisions {

    /** Main revision of the last ended transaction. */
    volatile long current = 1;

    /** Main revision of the last compaction, or -1. */
    volatile long compacted = -1;

    /** Revision of the last compaction that has begun to delete, or -1. Pinned ranges and watchers hold it below {@link #compacted}. */
    volatile long reclaimed = -1;

    /** Revision of the last compaction that may delete records of that very revision, or -1. It is set before they are deleted. */
    volatile long incomplete = -1;

    /** Whether the key index was released, so that no revision can be read any more. */
    volatile boolean released;
}
