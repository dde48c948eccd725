package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;

/**
 * Replays into a copy what was written while it was made, and syncs in pieces as the copy does. It is not rate-limited,
 * because it must outrun the writers.
 */
final class CatchUp {
    /** Rounds before the rest is replayed in the pause, however long that takes. */
    private static final int ROUNDS_MAX = 1_000;

    /** Batches that may be left for the pause. */
    private static final int LEFT_BATCHES_MAX = 1;

    private final TeeQueue tee;
    private final Backend to;
    private long syncedBytes;

    /** Receives the number of batches left after each batch; an exception ends the replay. */
    interface Progress {
        void behind(int batches) throws BackendException;
    }

    CatchUp(TeeQueue tee, Backend to) {
        this.tee = tee;
        this.to = to;
    }

    /** Returns when almost nothing is left, and everything before it is durable. */
    void run(Progress progress) throws BackendException {
        for (int i = 0; i < ROUNDS_MAX && tee.size() > LEFT_BATCHES_MAX; i++) {
            while (tee.size() > LEFT_BATCHES_MAX && replayOne()) {
                progress.behind(tee.size());
            }
            // Leaves little to sync in the pause.
            to.sync();
        }
    }

    /** Replays the rest, while the writer is paused. */
    void finish() throws BackendException {
        while (replayOne()) {
            // Few are left.
        }
    }

    private boolean replayOne() throws BackendException {
        WriteBatch batch = tee.poll();
        if (batch == null) {
            return false;
        }
        boolean sync = tee.takenBytes() - syncedBytes >= SnapshotCopy.UNSYNCED_BYTES_MAX;
        to.apply(batch, sync ? Durability.SYNCED : Durability.BUFFERED);
        syncedBytes = sync ? tee.takenBytes() : syncedBytes;
        return true;
    }
}
