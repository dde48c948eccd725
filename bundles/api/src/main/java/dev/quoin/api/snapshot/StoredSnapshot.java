package dev.quoin.api.snapshot;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.SnapshotMetadata;

/**
 * A snapshot whose data stays in its file.
 *
 * @param metadata the point in the log
 * @param data the v2 tree as JSON; readable until the file is purged
 */
public record StoredSnapshot(SnapshotMetadata metadata, StoredBytes data) {

    /** The last index covered. */
    public long index() {
        return metadata.index();
    }

    /** The term of the entry at {@link #index()}. */
    public long term() {
        return metadata.term();
    }
}
