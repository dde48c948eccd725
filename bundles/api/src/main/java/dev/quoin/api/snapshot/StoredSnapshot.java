package dev.quoin.api.snapshot;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.SnapshotMetadata;

/**
 * A snapshot whose data stays in its file.
 *
 * @param metadata the log position and the membership at which the snapshot was taken
 * @param data the v2 tree as JSON; readable until the file is purged
 */
public record StoredSnapshot(SnapshotMetadata metadata, StoredBytes data) {

    /** Returns the index of the last log entry that the snapshot covers. */
    public long index() {
        return metadata.index();
    }

    /** Returns the term of the entry at {@link #index()}. */
    public long term() {
        return metadata.term();
    }
}
