package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.MoveRefusedException.Reason;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.shares.StateHeap;
import dev.quoin.backend.buffer.BatchQueue;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.BufferedTxn;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.buffer.View;
import dev.quoin.backend.buffer.WriteBuffer;
import dev.quoin.backend.checksum.CheckedSnapshot;
import dev.quoin.backend.checksum.ChecksummedFiles;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.SharedSnapshot;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.migration.FreeSpaceCheck;
import dev.quoin.backend.migration.Migration;
import dev.quoin.backend.migration.RateLimiter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store that keeps transactions in memory until a batch of them is worth a commit of the engine.
 *
 * <p>A read looks through the batches in memory, newest first, and then into the newest snapshot of the engine; it takes
 * no lock and finds every ended transaction. After a failure of the engine reads go on, from the same places.
 */
final class BufferedStore implements StateStore {

    private static final Logger log = LoggerFactory.getLogger(BufferedStore.class);

    private final BatchQueue queue;
    private final EngineWriter writer;
    private final StoreDirectory directory;
    private final StoreMeters meters;
    private final RateLimiter limiter;
    private final DiskShare share;
    private final MarkerLock markerLock = new MarkerLock();
    private volatile boolean replacing;
    private volatile boolean readFailed;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicReference<@Nullable Migration> moving = new AtomicReference<>();
    private volatile @Nullable Checkpoint checkpoint;
    private volatile boolean served;
    private volatile Runnable whenServing = () -> {};
    private volatile long closeMillisMax = Long.MAX_VALUE;

    private BufferedStore(
            BatchQueue queue,
            EngineWriter writer,
            StoreDirectory directory,
            StoreMeters meters,
            RateLimiter limiter,
            DiskShare share) {
        this.limiter = limiter;
        this.share = share;
        this.queue = queue;
        this.writer = writer;
        this.directory = directory;
        this.meters = meters;
    }

    /** Called as the writer thread's last action, with the task that deletes the closed store's files. */
    interface Closing {
        void closed(BufferedStore store, Runnable removal);
    }

    /** Takes over an open engine and starts the writer thread. */
    static BufferedStore start(
            OpenEngine engine,
            StoreDirectory directory,
            Batching batching,
            StoreMeters meters,
            RateLimiter limiter,
            DiskShare.Settings settings,
            Closing whenClosed)
            throws BackendException {
        BatchQueue queue = new BatchQueue(batching, engine.snapshot());
        EngineWriter writer = new EngineWriter(queue, engine, meters);
        DiskShare share = new DiskShare(settings, directory, queue, writer);
        BufferedStore store = new BufferedStore(queue, writer, directory, meters, limiter, share);
        writer.afterWork(() -> share.check(store.checkpoint != null));
        writer.start(() -> whenClosed.closed(store, store::remove));
        return store;
    }

    private void remove() {
        try {
            directory.remove(writer.engine().directory);
        } catch (BackendException e) {
            log.warn("{}; will retry at the next start", e.getMessage());
        }
    }

    /** Sets whether another store is being filled to replace this one; if so, migrations are canceled and refused. */
    void replacing(boolean replaced) {
        replacing = replaced;
        if (replaced) {
            cancelMove("a snapshot arrived from the leader");
        }
    }

    /** Cancels a running migration, and waits for its end. One that is about to switch completes instead. */
    private void cancelMove(String reason) {
        Migration current = moving.get();
        if (current != null) {
            current.cancel(reason);
            try {
                current.await();
            } catch (BackendException e) {
                log.info("the migration to {} ended early: {}", current.to(), e.getMessage());
            }
        }
    }

    /** Cancels a migration to an engine whose bundle is stopping. */
    void leaves(BackendFactory factory) {
        Migration current = moving.get();
        if (current != null && current.target().plugin() == factory) {
            cancelMove("the engine's bundle is stopping");
        }
    }

    /** Forbids this store to write the marker, because another store replaces it. */
    void supersede() {
        markerLock.supersede();
    }

    boolean superseded() {
        return markerLock.superseded();
    }

    /**
     * Cancels a migration, and drops the checkpoint writer. Returns whether the store is idle and has not failed, so that the
     * next member can take it over.
     */
    boolean rests() {
        cancelMove("the member is stopping");
        checkpoint = null;
        return queue.rests();
    }

    /** Makes what was written so far durable and the marker name this store's directory. */
    void activate() throws BackendException {
        queue.flush(true);
        writer.callAtBoundary(() -> {
            Marker old = directory.intactMarker();
            OpenEngine engine = writer.engine();
            engine.backend.resetTotal();
            writer.measure();
            directory.prepare(engine, new Marker(engine.directory, old == null ? "" : old.configured()));
            directory.activate();
        });
    }

    void closeWithin(long millis) {
        closeMillisMax = millis;
    }

    void batching(Batching changed) {
        queue.batching(changed);
    }

    @Override
    public StoreTxn begin() throws BackendException {
        return new BufferedTxn(queue, queue.enter());
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        boolean ownToo = queue.inTransaction();
        while (true) {
            View view = queue.view();
            for (WriteBuffer buffer : view.buffers()) {
                WriteBuffer.Lookup found = ownToo ? buffer.findOwn(bucket, key) : buffer.find(bucket, key);
                if (found != null) {
                    byte[] value = found.value;
                    return value == null ? null : value.clone();
                }
            }
            if (view.engine().acquire()) {
                try {
                    byte[] stored = view.engine().stored().get(bucket, key);
                    return stored == null ? null : RecordChecksum.strip(bucket, key, stored);
                } catch (BackendException e) {
                    readFailed = true;
                    throw e;
                } finally {
                    view.engine().release();
                }
            }
            if (closed.get()) {
                throw new BackendException("the store is closed");
            }
            // The writer put a newer snapshot in its place between the two steps: look again.
        }
    }

    @Override
    public BackendSnapshot pin() throws BackendException {
        SharedSnapshot pinned = queue.pin();
        BackendSnapshot checked = new CheckedSnapshot(
                pinned.stored(),
                pinned::release,
                bytes -> limiter.acquire(bytes, closed::get),
                () -> readFailed = true);
        // Only a serving member has a checkpoint writer. The reads of a start or of a tool are never ended.
        return checkpoint == null ? checked : share.pins().add(pinned.directory(), checked);
    }

    @Override
    public boolean readFailed() {
        return readFailed;
    }

    @Override
    public void commit(Durability durability) throws BackendException {
        queue.flush(durability == Durability.SYNCED);
    }

    @Override
    public long sizeOnDisk() {
        return writer.sizeOnDisk() + queue.view().bufferedBytes();
    }

    @Override
    public long sizeInUse() {
        return writer.sizes().inUse();
    }

    @Override
    public long totalSize() {
        return writer.sizes().total();
    }

    @Override
    public void reclaim() {
        queue.wantReclaim();
    }

    @Override
    public void defragment(long nanosLeft, LongConsumer progress) throws BackendException {
        rewriteInTurn(nanosLeft, copied -> progress.accept(copied.keys())).await();
    }

    /** Defragments after any running migration, which does not suffice: it also copies what was deleted since it began. */
    private Migration rewriteInTurn(long nanosLeft, Consumer<MoveProgress> listener) throws BackendException {
        long begun = System.nanoTime();
        while (true) {
            Migration other = moving.get();
            boolean inTime = other == null || other.await(nanosLeft - (System.nanoTime() - begun));
            try {
                return rewrite(listener);
            } catch (MoveRefusedException e) {
                // Another waiting defragmentation may have started first.
                if (!inTime || e.reason() != Reason.BUSY) {
                    throw e;
                }
            }
        }
    }

    /** Starts a defragmentation: a migration to a new directory of the same engine. */
    Migration rewrite(Consumer<MoveProgress> listener) throws MoveRefusedException {
        long begun = System.nanoTime();
        Migration move = prepare(writer.factory(), null, Migration.Trial.of(Duration.ZERO), listener);
        meters.defragmentationBegins();
        move.start(() -> {
            moving.set(null);
            meters.defragmentationEnds(System.nanoTime() - begun);
        });
        return move;
    }

    /**
     * Starts a migration to another engine.
     *
     * @param configured the configured engine to record in the marker; null to keep the recorded one
     */
    Migration move(
            GuardedFactory target, @Nullable String configured, Migration.Trial trial, Consumer<MoveProgress> listener)
            throws MoveRefusedException {
        Migration move = prepare(target, configured, trial, listener);
        log.info("migrating the backend from {} to {}", move.from(), move.to());
        move.start(() -> moving.set(null));
        return move;
    }

    private Migration prepare(
            GuardedFactory target, @Nullable String configured, Migration.Trial trial, Consumer<MoveProgress> listener)
            throws MoveRefusedException {
        BackendException broken = failure();
        if (closed.get() || broken != null) {
            throw new MoveRefusedException(
                    Reason.NOT_SERVING,
                    broken == null ? "the store is closed" : "the store failed: " + broken.getMessage());
        }
        if (replacing) {
            throw new MoveRefusedException(
                    Reason.NOT_SERVING, "the store is being replaced by a snapshot from the leader; try again later");
        }
        FreeSpaceCheck freeSpace = new FreeSpaceCheck(
                directory.disk(), directory.path("."), checkpoint instanceof StateHeap heap ? heap : null);
        freeSpace.requireAtStart(writer.factory(), target, this);
        Migration move = new Migration(
                new Migration.Dependencies(
                        this, queue, writer, directory, freeSpace, limiter, share.pins(), checkpoint, markerLock::run),
                target,
                configured,
                trial,
                listener);
        if (!moving.compareAndSet(null, move)) {
            throw new MoveRefusedException(
                    Reason.BUSY, "a defragmentation or backend switch is already running; wait for it, or cancel it");
        }
        return move;
    }

    /** The running migration, or null. */
    @Nullable
    Migration move() {
        return moving.get();
    }

    @Override
    public boolean moving() {
        return moving.get() != null;
    }

    /** Records another configured engine in the marker, without changing the directory. */
    void rename(String configured) throws BackendException {
        writer.callAtBoundary(() -> markerLock.run(() -> {
            directory.write(new Marker(writer.engine().directory, configured));
            directory.activate();
        }));
    }

    @Override
    public @Nullable String fileFormat() {
        String format = writer.factory().fileFormat();
        return format == null ? null : ChecksummedFiles.format(format);
    }

    @Override
    public boolean durable() {
        return writer.factory().durable();
    }

    @Override
    public void checkpointBy(Checkpoint made) {
        checkpoint = made;
        served = true;
        whenServing.run();
    }

    /** Sets the task to run when the member has provided its checkpoint writer. */
    void whenServing(Runnable task) {
        whenServing = task;
    }

    boolean hasServed() {
        return served;
    }

    /** Tells {@code update} which engine has served this store, if a member has used it. */
    void tell(EngineUpdate update) {
        if (served) {
            update.ended(directory, writer.factory(), failure() == null && !readFailed);
        }
    }

    @Override
    public long writingMillis() {
        return writer.busyMillis();
    }

    @Override
    public String engine() {
        return writer.engineName();
    }

    @Override
    public @Nullable BackendException failure() {
        return queue.failure();
    }

    @Override
    public void close() throws BackendException {
        if (closed.getAndSet(true)) {
            return;
        }
        cancelMove("the member is stopping");
        queue.close();
        writer.awaitEnd(closeMillisMax);
    }

    /** There is no limit, because {@code SplittingBackend} stores a long value in pieces. */
    @Override
    public int valueBytesMax() {
        return Integer.MAX_VALUE;
    }
}
