package dev.quoin.server.apply;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StateStore;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the history that a member replays from counting against its quota. The log has the writes and compactions of a store that was
 * once full, but not the defragmentation that followed. So a member that has caught up defragments its store if free space keeps the
 * store near its quota. Until then, the quota counts only what will remain.
 */
public final class ReplayedHistory {

    private static final Logger LOG = LoggerFactory.getLogger(ReplayedHistory.class);

    /** A lower total size refuses no write, because the total is the highest size so far, and not a sum. */
    private static final double NEARLY_FULL_SHARE = 0.95;

    /** Less free space is not worth a copy of the store at each start. */
    private static final double FREE_SHARE_MIN = 0.01;

    private final Supplier<StateStore> store;
    private final Quota quota;
    private final Predicate<Runnable> background;

    /**
     * No client is served before {@link #caughtUp}, and the members that proposed the replayed writes have checked them.
     *
     * @param background runs a task, and returns false if it cannot
     */
    public ReplayedHistory(Supplier<StateStore> store, Quota quota, Predicate<Runnable> background) {
        this.store = store;
        this.quota = quota;
        this.background = background;
        quota.countInstead(() -> 0);
    }

    /** Takes the last compaction that was applied since the start, or null if there was none. */
    public void caughtUp(@Nullable CompletionStage<?> compaction) {
        if (compaction == null) {
            releaseFreeSpace();
            return;
        }
        // How much the compaction deletes is not known yet, so only what is written meanwhile counts.
        long inUse = store.get().sizeInUse();
        quota.countInstead(() -> store.get().sizeInUse() - inUse);
        compaction.whenComplete((done, failure) -> releaseFreeSpace());
    }

    private void releaseFreeSpace() {
        quota.countInstead(() -> store.get().sizeInUse());
        if (!isFullOfFreeSpace() || !background.test(this::defragment)) {
            quota.countInstead(null);
        }
    }

    /** False where the quota applies to the size in use, and without a quota. */
    private boolean isFullOfFreeSpace() {
        double share = quota.usedShare();
        return share >= NEARLY_FULL_SHARE
                && share - (double) store.get().sizeInUse() / quota.maxBytes() >= FREE_SHARE_MIN;
    }

    private void defragment() {
        try {
            LOG.info("defragmenting, because free space keeps the store at its quota");
            store.get().defragment(Long.MAX_VALUE, copied -> {});
        } catch (BackendException e) {
            LOG.atWarn()
                    .addKeyValue("error", e.getMessage())
                    .log("failed to defragment at the start; run etcdctl defrag for this member");
        } finally {
            quota.countInstead(null);
        }
    }
}
