package dev.quoin.wal;

import dev.quoin.api.wal.SnapshotMark;

/**
 * How far a log reaches.
 *
 * @param mark the newest snapshot mark that is valid
 * @param index index of the last entry, or of the mark where no entry follows it
 */
record LogEnd(SnapshotMark mark, long index) {}
