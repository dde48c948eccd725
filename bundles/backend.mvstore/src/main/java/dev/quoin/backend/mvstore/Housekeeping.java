package dev.quoin.backend.mvstore;

import dev.quoin.api.shares.MemoryShare;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.h2.mvstore.MVStore;

/**
 * Makes room in the file: rewrites chunks of which little is live, a bounded number of bytes at a time, between two
 * batches. The writer's thread.
 *
 * <p>It rewrites chunks that are less than 80 % live, at most 16 MiB at a time, and pauses while a snapshot pins the
 * chunks that it rewrote last. The file shrinks only at its end, so while more than half of it is free, the last chunks are
 * rewritten first.
 */
final class Housekeeping {

    /** Live bytes in a hundred bytes of chunks below which chunks are rewritten. The gaps between chunks take more. */
    private static final int LIVE_PERCENT_MIN = 80;

    /** Bytes of chunks in a hundred bytes of the file below which its end is moved into its gaps. */
    private static final int FILLED_PERCENT_MIN = 50;

    /** Bytes rewritten in one step, which the next batch waits for: twice what the batch before it wrote, within these limits. */
    private static final int STEP_BYTES_MAX = (int) (MemoryShare.MVSTORE_REWRITING.bytes() / 2);

    private static final int STEP_BYTES_MIN = Math.min(4 << 20, STEP_BYTES_MAX);

    private static final LongSupplier HEAP_BYTES_MAX = MemoryShare.MVSTORE_REWRITING.limit();

    /** A smaller file is left as it is. */
    private static final long FILE_BYTES_MIN = 16 << 20;

    /** How often it is looked at after small batches; adding up the chunks takes time in proportion to their number. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MVStore store;
    private final ChunkFile file;
    private volatile int livePercent = 100;
    private int chunksLivePercent = 100;
    private int filledPercent = 100;
    private long writtenAtStep;

    /** The first version that no longer uses the chunks rewritten last. */
    private long rewrittenAt;

    private long lookedNanos = System.nanoTime() - LOOK_NANOS;

    Housekeeping(MVStore store, ChunkFile file) {
        this.store = store;
        this.file = file;
    }

    /** Bytes that hold live data, as last looked at. Any thread. */
    long bytesInUse() {
        return file.size() / 100 * livePercent;
    }

    /**
     * After a commit. A snapshot older than the last rewrite keeps the rewritten chunks alive; until it is closed, further
     * rewrites would only grow the file.
     *
     * @param oldestPinned the version of the oldest open snapshot
     * @return whether it has committed a new version
     */
    boolean step(long oldestPinned) {
        long due = 2 * (file.bytesWritten() - writtenAtStep);
        look(due >= STEP_BYTES_MIN);
        boolean rewritten = isDue(oldestPinned)
                && rewrite((int) Math.min(HEAP_BYTES_MAX.getAsLong() / 2, Math.max(STEP_BYTES_MIN, due)));
        writtenAtStep = file.bytesWritten();
        return rewritten;
    }

    /**
     * Acts like {@link #step} without a batch. MVStore frees chunks and cuts off the file only in a commit, so this commits
     * even if there is nothing to rewrite.
     */
    boolean stepWithoutBatch(long oldestPinned) {
        look(true);
        if (!isDue(oldestPinned)) {
            return false;
        }
        // A chunk is rewritten whole, so a large one needs a large step.
        if (!rewrite(STEP_BYTES_MIN) && !rewrite(STEP_BYTES_MAX)) {
            store.setStoreVersion(store.getStoreVersion());
            commit();
        }
        writtenAtStep = file.bytesWritten();
        return true;
    }

    private boolean isDue(long oldestPinned) {
        return file.size() >= FILE_BYTES_MIN
                && (chunksLivePercent < LIVE_PERCENT_MIN || filledPercent < FILLED_PERCENT_MIN)
                && oldestPinned >= rewrittenAt;
    }

    void look(boolean now) {
        long nanos = System.nanoTime();
        if (now || nanos - lookedNanos >= LOOK_NANOS) {
            lookedNanos = nanos;
            chunksLivePercent = file.getChunksFillRate();
            filledPercent = file.getFillRate();
            livePercent = Math.max(0, Math.min(100, filledPercent * chunksLivePercent / 100));
        }
    }

    private boolean rewrite(int bytesMax) {
        AtomicBoolean changed = new AtomicBoolean();
        store.executeFilestoreOperation(() -> changed.set((filledPercent < FILLED_PERCENT_MIN
                        && file.rewriteLastChunks(bytesMax))
                || (chunksLivePercent < LIVE_PERCENT_MIN && file.rewriteSparseChunks(bytesMax, LIVE_PERCENT_MIN))));
        if (changed.get()) {
            commit();
        }
        return changed.get();
    }

    private void commit() {
        store.commit();
        store.sync();
        rewrittenAt = store.getCurrentVersion();
    }
}
