package dev.quoin.api.raft;

import java.util.Arrays;

/**
 * The application's state at one log index. Raft does not interpret the data, and a large database may be transferred
 * separately.
 *
 * @param metadata the log position and the membership at which the snapshot was taken
 * @param data the serialized state, which is not copied and must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // the bytes are handed through, never inspected
public record Snapshot(SnapshotMetadata metadata, byte[] data) {

    /** Returns the index of the last log entry that the snapshot covers. */
    public long index() {
        return metadata.index();
    }

    /** Returns the term of the entry at {@link #index()}. */
    public long term() {
        return metadata.term();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Snapshot that && metadata.equals(that.metadata) && Arrays.equals(data, that.data);
    }

    @Override
    public int hashCode() {
        return metadata.hashCode();
    }

    @Override
    public String toString() {
        return "snapshot " + metadata.term() + "/" + metadata.index() + " " + data.length + "B";
    }
}
