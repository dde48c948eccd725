package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.server.raft.WalSource;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Deletes the WAL's segments before a snapshot. Beyond {@code --max-wals}, they are kept for readers that lag, and back to the newest
 * checkpoint. When the disk is short, the readers yield first. Any thread that may wait for the disk.
 */
final class LogRelease {

    /** The WAL is kept for readers while the disk has room for another checkpoint and this much more. */
    private static final long SPARE_BYTES = 256L << 20;

    private final LogWriter log;
    private final WalSource readers;
    private final Checkpoints checkpoints;
    private final Supplier<StateStore> store;
    private final FreeSpace freeSpace;
    private final int maxWals;

    LogRelease(
            LogWriter log,
            WalSource readers,
            Checkpoints checkpoints,
            Supplier<StateStore> store,
            FreeSpace freeSpace,
            int maxWals) {
        this.log = log;
        this.readers = readers;
        this.checkpoints = checkpoints;
        this.store = store;
        this.freeSpace = freeSpace;
        this.maxWals = maxWals;
    }

    /** @param keepsCheckpoint whether the newest checkpoint, and the log after it, have room or are needed */
    synchronized void afterSnapshot(long index, boolean keepsCheckpoint) throws IOException {
        if (keepsCheckpoint) {
            boolean roomy = freeSpace.getAsLong() - store.get().sizeInUse() >= SPARE_BYTES;
            upTo(Math.min(Math.min(index, checkpoints.newest()), roomy ? readers.lastUnread() : index));
        } else if (upTo(index) > 0) {
            // Older checkpoints are useless without the log after them.
            checkpoints.deleteBefore(index);
        }
    }

    /** Deletes all segments that end before an index, however many {@code --max-wals} keeps. A checkpoint must have reached it. */
    synchronized void allBefore(long index) throws IOException {
        readers.release(index);
        log.release(index, 1);
    }

    /** Releases the entries up to a saved snapshot's index, and returns the number of deleted segments. */
    synchronized int upTo(long index) throws IOException {
        readers.release(index);
        return log.release(index, maxWals);
    }
}
