package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.server.snapshot.State;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a member saves its key index. A large store's index is saved in the background after each compaction, because
 * a start is slower once a compaction has passed its revision, and whenever the store has grown so much that reading the
 * newer records would take longer than saving.
 */
public final class IndexSaver implements Runnable {

    /** How often {@link #run} is called. */
    public static final long INTERVAL_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(IndexSaver.class);

    /** A save is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 20;

    /** Adding a record to the index takes more than this many times as long as saving it. */
    private static final int REPLAY_FACTOR = 8;

    /** At a stop, this fraction of the usual growth is worth a save, because a start is sure to follow. */
    private static final int STOP_DIVISOR = 2;

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long STOP_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private final KeptIndex file;
    private final Supplier<State> state;
    private final BooleanSupplier damaged;
    private final Threads threads;
    private final Clock clock;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile @Nullable Saved saved;
    private volatile long nextNanos;
    private volatile boolean stopping;
    private volatile long stopNanos;

    /**
     * The member's threads.
     *
     * @param betweenApplies runs a task on the apply thread
     * @param background runs a task that may block, or returns false if it has no room
     */
    public record Threads(Executor betweenApplies, Predicate<Runnable> background) {}

    /** The store as it was at a save. */
    private record Saved(StateStore store, long compacted, long bytesInUse, long indexBytes) {}

    /** @param damaged whether a check has found that this member's data is damaged */
    public IndexSaver(KeptIndex file, Supplier<State> state, BooleanSupplier damaged, Threads threads, Clock clock) {
        this.file = file;
        this.state = state;
        this.damaged = damaged;
        this.threads = threads;
        this.clock = clock;
        this.nextNanos = clock.nanos();
    }

    /** Starts a save in the background if one is due. Does not block. */
    @Override
    public void run() {
        if (suspect()) {
            // If there is no room, the next call tries again.
            boolean unused = threads.background().test(file::discard);
        } else if (due(1) && clock.nanos() - nextNanos >= 0 && running.compareAndSet(false, true)) {
            threads.betweenApplies().execute(() -> save(threads.background()));
        }
    }

    /**
     * Queues a last save on the apply thread, and limits the time that it and a running save may take.
     *
     * @param anotherFollows whether another member of this process may follow, which also uses the index of a small store
     */
    public void stop(boolean anotherFollows) {
        stopNanos = clock.nanos() + STOP_NANOS_MAX;
        stopping = true;
        threads.betweenApplies().execute(() -> {
            if (suspect()) {
                file.discard();
            } else if (anotherFollows || due(STOP_DIVISOR)) {
                save(task -> {
                    task.run();
                    return true;
                });
            }
        });
    }

    /** Deletes the saved index, so that a new file is saved soon. Any thread that may wait for the disk. */
    public void saveAnew() throws IOException {
        file.delete();
        saved = null;
    }

    private boolean suspect() {
        return state.get().store().readFailed() || damaged.getAsBoolean();
    }

    /** @param divisor divides the growth that makes a save due */
    private boolean due(int divisor) {
        State now = state.get();
        if (!KeptIndex.isLarge(now.store())) {
            return false;
        }
        Saved last = saved;
        if (last == null
                || last.store() != now.store()
                || last.compacted() != now.keyValues().compactRevision()) {
            return true;
        }
        long indexBytes = now.keyValues().heapBytes();
        // Many small records show in the index's size rather than in the store's.
        long growth =
                Math.max(now.store().sizeInUse() - last.bytesInUse(), REPLAY_FACTOR * (indexBytes - last.indexBytes()));
        return growth >= Math.max(KeptIndex.LARGE_STORE_BYTES.get(), indexBytes) / divisor;
    }

    /** Pins the state, which must be done on the apply thread, and passes the writing to {@code writer}. */
    private void save(Predicate<Runnable> writer) {
        StateStore store = state.get().store();
        MvccStore keyValues = state.get().keyValues();
        try {
            BackendSnapshot pinned = store.pin();
            IndexImage image = keyValues.indexImage(pinned);
            Saved next = new Saved(store, keyValues.compactRevision(), store.sizeInUse(), keyValues.heapBytes());
            if (writer.test(() -> write(next, keyValues, image, pinned))) {
                return;
            }
            pinned.close();
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
        running.set(false);
    }

    private void write(Saved next, MvccStore keyValues, IndexImage image, BackendSnapshot pinned) {
        long begun = clock.nanos();
        try (pinned) {
            if (KeptIndex.isLarge(next.store()) && !file.hasRoom(keyValues)) {
                nextNanos = begun + RETRY_NANOS;
                return;
            }
            boolean done = file.save(next.store(), image, this::outOfTime);
            long took = clock.nanos() - begun;
            nextNanos = clock.nanos() + PAUSE_FACTOR * took;
            if (done) {
                saved = next;
                LOG.atInfo().addKeyValue("took", took / 1_000_000 + "ms").log("saved the key index");
            }
        } catch (IOException | RuntimeException e) {
            failed(e);
        } finally {
            running.set(false);
        }
    }

    private boolean outOfTime() {
        return stopping && clock.nanos() - stopNanos > 0;
    }

    private void failed(Exception cause) {
        if (outOfTime()) {
            LOG.info("stopping without saving the key index again");
            return;
        }
        nextNanos = clock.nanos() + RETRY_NANOS;
        LOG.atWarn().setCause(cause).log("failed to save the key index; the next start may have to read all records");
    }
}
