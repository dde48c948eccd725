package dev.quoin.server.snapshot;

import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the checkpoints, and the WAL that is kept for them, when an incoming snapshot needs their disk space, unless
 * the member needs them to start. Any thread that may wait for the disk.
 */
public final class SpareCopies {

    private static final Logger LOG = LoggerFactory.getLogger(SpareCopies.class);

    private final Checkpoints checkpoints;
    private final Supplier<StateStore> store;
    private final LongSupplier freeBytes;
    private final BooleanSupplier storeIsWhole;
    private final Runnable releaseLog;

    /**
     * @param storeIsWhole whether the store has all committed entries and no known damage. One that is being rebuilt
     *     from a checkpoint may still be behind the newest snapshot, and a start would rebuild it again.
     * @param releaseLog releases the WAL up to the newest snapshot
     */
    public SpareCopies(
            Checkpoints checkpoints,
            Supplier<StateStore> store,
            LongSupplier freeBytes,
            BooleanSupplier storeIsWhole,
            Runnable releaseLog) {
        this.releaseLog = releaseLog;
        this.checkpoints = checkpoints;
        this.store = store;
        this.freeBytes = freeBytes;
        this.storeIsWhole = storeIsWhole;
    }

    /** Frees what can be spared if the disk has no room for this many more bytes. A failure is only logged. */
    synchronized void makeRoom(long bytes) {
        if (freeBytes.getAsLong() - bytes >= CheckpointSaver.SPARE_BYTES || !storeIsWhole.getAsBoolean()) {
            return;
        }
        try {
            store.get().commit(Durability.SYNCED);
            // A switch may end in an engine that is not durable, so it is asked for first.
            if (checkpoints.giveUp(() -> !store.get().moving() && store.get().durable())) {
                releaseLog.run();
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to make room for the leader's snapshot");
        }
    }
}
