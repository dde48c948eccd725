package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.SharedSnapshot;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.size.Sizes;
import dev.quoin.common.errors.SafeCaller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one thread that writes to the engine and closes it. It is never interrupted: nothing hands its Thread out. */
public final class EngineWriter {

    private static final Logger log = LoggerFactory.getLogger(EngineWriter.class);

    /**
     * A batch is synced if the last sync is this old. That bounds the replay after a loss of power, and shows a slow disk in the
     * commit durations with every engine.
     */
    private static final long SYNC_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BatchQueue queue;
    private final StoreMeters meters;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    // Touched only by the writer thread.
    private OpenEngine engine;
    private long syncedNanos = System.nanoTime() - SYNC_PERIOD_NANOS;
    private @Nullable Consumer<WriteBuffer> tee;
    private Runnable afterWork = () -> {};
    private boolean written;
    private boolean syncRecorded;
    private final RetiredEngines retired = new RetiredEngines();

    private volatile @Nullable Long busySinceNanos;
    private volatile long sizeOnDisk;
    private final AtomicLong bytesWritten = new AtomicLong();
    private volatile Sizes sizes;
    private volatile GuardedFactory factory;
    private volatile String directory;

    public EngineWriter(BatchQueue queue, OpenEngine engine, StoreMeters meters) {
        this.queue = queue;
        this.engine = engine;
        this.factory = engine.factory;
        this.directory = engine.directory;
        this.meters = meters;
        this.sizes = engine.backend.sizes();
    }

    /** Sets a task for the thread to run after each batch, and every second without one. Called before {@link #start}. */
    public void afterWork(Runnable task) {
        afterWork = task;
    }

    /** Starts the thread; {@code whenEnded} runs on it last. */
    public void start(Runnable whenEnded) {
        measure();
        Thread thread = new Thread(
                () -> {
                    BackendException failure = SafeCaller.<@Nullable BackendException, RuntimeException>call(
                            () -> {
                                work();
                                closeAll();
                                return null;
                            },
                            this::asFailure);
                    // Before awaitEnd() returns, so that its caller can open the store again at once.
                    try {
                        whenEnded.run();
                    } finally {
                        if (failure == null) {
                            ended.complete(null);
                        } else {
                            ended.completeExceptionally(failure);
                        }
                    }
                },
                "backend-writer");
        thread.setDaemon(true);
        thread.start();
    }

    public long sizeOnDisk() {
        return sizeOnDisk;
    }

    public Sizes sizes() {
        return sizes;
    }

    /** Returns for how long the thread has been at its current piece of work, or 0 if it is idle. Any thread. */
    public long busyMillis() {
        Long since = busySinceNanos;
        return since == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }

    public String engineName() {
        return factory.name();
    }

    /** The bytes of all batches that have been applied. Any thread. */
    public long bytesWritten() {
        return bytesWritten.get();
    }

    /** The name of the directory that is written now. Any thread. */
    public String directory() {
        return directory;
    }

    /** The engine that is written now. Any thread. */
    public GuardedFactory factory() {
        return factory;
    }

    private void work() {
        while (true) {
            WriterWork work = queue.next();
            if (work instanceof WriterWork.Stop) {
                return;
            }
            busySinceNanos = System.nanoTime();
            SafeCaller.run(() -> perform(work), e -> {
                // The engine may hold part of a batch: stop writing, but keep serving reads.
                log.error("storage engine {} failed: {}", engineName(), e.getMessage(), e);
                queue.fail(asFailure(e));
            });
            busySinceNanos = null;
        }
    }

    private BackendException asFailure(Throwable e) {
        return e instanceof BackendException failure
                ? failure
                : new BackendException("the store's writer failed: " + e, e);
    }

    private void perform(WriterWork work) throws BackendException {
        if (work instanceof WriterWork.Apply apply) {
            apply(apply.batch());
        } else if (work instanceof WriterWork.Sync sync) {
            long begun = System.nanoTime();
            engine.backend.sync();
            syncedNanos = System.nanoTime();
            meters.committed(syncedNanos - begun);
            recordFirstSync();
            queue.synced(sync.number());
        } else if (work instanceof WriterWork.Run run) {
            run.task().run();
        } else if (work instanceof WriterWork.Reclaim) {
            engine.backend.reclaim();
            // The last snapshot would keep what the engine has just moved.
            refresh();
        } else {
            refresh();
        }
    }

    private void refresh() throws BackendException {
        queue.refreshed(engine.snapshot());
        measure();
        afterWork.run();
    }

    private void apply(WriteBuffer batch) throws BackendException {
        long begun = System.nanoTime();
        boolean sync = begun - syncedNanos >= SYNC_PERIOD_NANOS;
        engine.backend.apply(new ChecksummedBatch(batch), sync ? Durability.SYNCED : Durability.BUFFERED);
        long done = System.nanoTime();
        syncedNanos = sync ? done : syncedNanos;
        meters.committed(done - begun);
        written = true;
        bytesWritten.addAndGet(batch.bytes());
        if (sync) {
            recordFirstSync();
        }
        Consumer<WriteBuffer> copying = tee;
        if (copying != null) {
            copying.accept(batch);
        }
        measure();
        queue.applied(engine.snapshot());
        afterWork.run();
    }

    /** The sync is recorded again at the close. A tool that only reads records none. */
    private void recordFirstSync() {
        if (written && !syncRecorded) {
            engine.recordSynced();
            syncRecorded = true;
        }
    }

    /** Reads the engine's sizes again. */
    public void measure() {
        sizeOnDisk = engine.backend.sizeOnDisk();
        sizes = engine.backend.sizes();
        queue.measured(sizes.inUse());
    }

    private void closeAll() throws BackendException {
        queue.view().engine().release();
        try {
            if (queue.failure() == null) {
                engine.backend.sync();
                if (written) {
                    engine.recordSynced();
                }
            }
        } finally {
            retired.closeAll();
            engine.backend.close();
        }
    }

    /** Waits for the thread's end, after {@link BatchQueue#close()}. */
    public void awaitEnd(long millisMax) throws BackendException {
        Completion.await(ended, millisMax, "the storage engine is still closing");
    }

    /**
     * Runs a task on the writer thread, between two batches, and waits for it. Its failure is thrown to the caller, and does
     * not fail the store.
     */
    public void callAtBoundary(WriterWork.BoundaryTask task) throws BackendException {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        boolean willRun = queue.atBoundary(() -> {
            if (SafeCaller.run(task::run, done::completeExceptionally)) {
                done.complete(null);
            }
        });
        if (!willRun) {
            throw new BackendException("the store is closed");
        }
        Completion.await(done);
    }

    /** Returns once the writer thread pauses between two batches, which it does for at most this time. */
    public WriterPause pause(long nanosMax) throws BackendException {
        return WriterPause.begin(queue, nanosMax);
    }

    // ---- for tasks of callAtBoundary()

    public OpenEngine engine() {
        return engine;
    }

    /** From now on each batch that is applied is handed to {@code copying} too, until another takes its place. */
    public void teeInto(Consumer<WriteBuffer> copying) {
        tee = copying;
    }

    /** Switches to an engine that durably holds the same state, of which {@code newest} is a snapshot. It does not call that engine. */
    public void flipTo(OpenEngine target, SharedSnapshot newest, long targetSizeOnDisk) {
        engine = target;
        factory = target.factory;
        directory = target.directory;
        tee = null;
        queue.refreshed(newest);
        sizeOnDisk = targetSizeOnDisk;
        sizes = target.backend.sizes();
        written = true;
        syncRecorded = false;
        recordFirstSync();
    }

    /** Closes an engine that is no longer written when its last reader has gone, or when the store is closed. */
    public void retire(OpenEngine old, Runnable whenClosed) {
        retired.add(old, whenClosed);
    }
}
