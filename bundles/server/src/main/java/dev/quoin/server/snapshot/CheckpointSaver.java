package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.raft.LogWriter;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the older checkpoints by a new one, if the disk has room for it.
 *
 * <p>A checkpoint that fails, or for which the disk has no room, is skipped with a warning. While there is no room,
 * {@code --max-wals} alone limits the WAL, except during a switch or a defragmentation, and the last checkpoint is
 * deleted as soon as a WAL segment is purged. The engine {@code memory} always needs its checkpoints.
 */
record CheckpointSaver(
        Checkpoints checkpoints, CheckpointRule rule, Supplier<StateStore> store, LogWriter log, FreeSpace freeSpace) {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointSaver.class);

    /** Disk space that checkpoints, and the log that is kept for them, leave free: two segments of the log. */
    static final long SPARE_BYTES = 128L << 20;

    /**
     * Saves a checkpoint. For a durable store it is a spare copy, which etcd does not have, so a failure must not stop
     * the member.
     *
     * @param required whether a failure is thrown, as it is for a store that is not durable
     * @return false if the disk has no room for it
     */
    boolean trySave(long index, BackendSnapshot pinned, boolean required) throws IOException {
        long logBytes = log.bytesWritten();
        if (!required && !hasRoom(store.get().sizeInUse())) {
            LOG.warn("no disk space for a checkpoint; until there is, a lost backend needs a peer or a backup");
            return false;
        }
        try {
            // The WAL grows meanwhile, and none of it can be released.
            checkpoints.write(index, pinned, left -> required || freeSpace.getAsLong() - left >= SPARE_BYTES / 2);
            checkpoints.deleteBefore(index);
        } catch (IOException | RuntimeException e) {
            if (required) {
                throw e;
            }
            LOG.atWarn().setCause(e).log("failed to save a checkpoint; keeping the previous one and the log after it");
        }
        rule.saved(logBytes);
        return true;
    }

    /**
     * Whether the disks can spare this many bytes for rebuilding the store. Always true for a store that is not
     * durable.
     */
    boolean hasRoom(long bytes) {
        return !store.get().durable() || freeSpace.getAsLong() - bytes >= SPARE_BYTES;
    }
}
