package dev.quoin.api.raft;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** Supplies the snapshot that a leader sends to a follower whose next entry has been compacted. */
@ConsumerType
@FunctionalInterface
public interface SnapshotSource {

    /** A source for members that never compact. */
    SnapshotSource NONE = () -> null;

    /**
     * Returns the latest snapshot, or null if none is available yet, in which case Raft asks again later. The
     * snapshot's index should be at least the last index passed to {@link Raft#compact}. This method is called on
     * Raft's owner thread, and must not block, throw or call back into Raft.
     */
    @Nullable
    Snapshot latest();
}
