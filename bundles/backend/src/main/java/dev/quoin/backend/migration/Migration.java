package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.backend.buffer.BatchQueue;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.buffer.WriterWork;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.pin.Pins;
import dev.quoin.common.errors.SafeCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the store to a new directory, on the same engine or another, while it serves. It pins a snapshot, queues every later
 * batch in a {@link TeeQueue}, copies the snapshot, reads the copy back, replays the batches, and switches during one short pause of
 * the writer thread. Transactions continue throughout. A crash leaves the old directory valid before the marker's rename and
 * the new one after it; a failure before the rename leaves the store as it was.
 *
 * <p>A migration never slows the writers down. It copies at {@code backend-copy-rate} if that is set, and else as {@link SyncSpacing}
 * allows; a changed rate also applies to a running copy. If the writes outrun it, {@link Pins}
 * first lifts that limit, and then cancels it. A switch to {@code memory} first
 * writes a checkpoint, unless a recent one exists. A defragmentation first waits for an earlier one, and for at most 10
 * minutes for a pending compaction.
 */
public final class Migration implements StoreMove {

    private static final Logger log = LoggerFactory.getLogger(Migration.class);

    /** A compaction that failed never finishes. */
    private static final long COMPACTION_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private static final long COMPACTION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How long a canceled migration waits for its copier. */
    private static final long CANCEL_SECONDS = 3;

    private enum Fate {
        OPEN,
        CANCELED,
        SEALED
    }

    private final Dependencies dependencies;
    private final String from;
    private final GuardedFactory target;
    private final @Nullable String configured;
    private final Trial trial;
    private final ProgressReport report;
    private final AtomicReference<Fate> fate = new AtomicReference<>(Fate.OPEN);
    private final CompletableFuture<MoveProgress> ended = new CompletableFuture<>();

    /** Completed after {@link #ended}, so that {@link #await()} never waits for the tasks that follow the end. */
    private final CompletableFuture<@Nullable Void> notified = new CompletableFuture<>();

    private final AtomicBoolean ending = new AtomicBoolean();
    private volatile Runnable whenEnded = () -> {};
    private volatile @Nullable Thread copierThread;
    private volatile @Nullable Copier copier;
    private volatile @Nullable BackendException failure;
    private volatile String canceledFor = "";

    /** Lets the marker change unless another store has taken it over. */
    public interface MarkerGuard {
        void flip(WriterWork.BoundaryTask flip) throws BackendException;
    }

    /** The time for which the copy takes the store's writes before it is compared, and the counter of those batches. */
    public record Trial(Duration time, CallCounter calls) {
        public static Trial of(Duration time) {
            return new Trial(time, new CallCounter(CallCounter.Kind.ENGINE, ""));
        }
    }

    public record Dependencies(
            StateStore store,
            BatchQueue queue,
            EngineWriter writer,
            StoreDirectory directory,
            FreeSpaceCheck freeSpace,
            RateLimiter limiter,
            Pins pins,
            StateStore.@Nullable Checkpoint checkpoint,
            MarkerGuard guard) {}

    /**
     * @param configured the configured engine that the new marker is to name; null leaves it as it is
     */
    public Migration(
            Dependencies dependencies,
            GuardedFactory target,
            @Nullable String configured,
            Trial trial,
            Consumer<MoveProgress> listener) {
        this.trial = trial;
        this.dependencies = dependencies;
        this.from = dependencies.writer().factory().name();
        this.target = target;
        this.configured = configured;
        this.report = new ProgressReport(listener);
    }

    /** Starts the copier thread, which is never interrupted; {@code task} runs before the end is reported. */
    public void start(Runnable task) {
        whenEnded = task;
        Thread thread = new Thread(
                () -> end(SafeCaller.<@Nullable BackendException, RuntimeException>call(
                        () -> {
                            move();
                            return null;
                        },
                        e -> e instanceof BackendException known
                                ? known
                                : new BackendException("backend migration failed: " + e, e))),
                "backend-copier");
        thread.setDaemon(true);
        copierThread = thread;
        thread.start();
    }

    /** Reports the end, unless that has been done. */
    private void end(@Nullable BackendException cause) {
        if (ending.getAndSet(true)) {
            return;
        }
        failure = cause;
        try {
            whenEnded.run();
        } finally {
            report.step(
                    cause == null ? Step.DONE : cause instanceof MoveCanceledException ? Step.CANCELED : Step.FAILED);
            ended.complete(report.latest());
            notified.complete(null);
        }
    }

    /** Ends a canceled migration without its copier, if that does not return. The copier deletes its copy if it ever does. */
    private void endWithoutCopier() {
        SafeCaller.run(() -> ended.get(CANCEL_SECONDS, TimeUnit.SECONDS), late -> {
            Thread thread = copierThread;
            if (thread == null) {
                return; // it sees the cancellation before it calls an engine
            }
            TimeoutException place = new TimeoutException("the copier has not returned");
            place.setStackTrace(thread.getStackTrace());
            log.warn("ending the canceled migration to {} without waiting for its copier", target.name(), place);
            Copier left = copier;
            end(canceled());
            if (left != null) {
                SafeCaller.run(left::abandon, e -> log.warn("cannot free what the copier holds", e));
            }
        });
    }

    @Override
    public String from() {
        return from;
    }

    @Override
    public String to() {
        return target.name();
    }

    @Override
    public MoveProgress progress() {
        return report.latest();
    }

    @Override
    public boolean cancel() {
        if (fate.compareAndSet(Fate.OPEN, Fate.CANCELED)) {
            Thread watcher = new Thread(this::endWithoutCopier, "backend-canceler");
            watcher.setDaemon(true);
            watcher.start();
        }
        return isCanceled();
    }

    /** Cancels the migration; {@link #await()} then throws with the reason. */
    public void cancel(String reason) {
        canceledFor = " because " + reason;
        cancel();
    }

    /** Why it failed, once {@link #progress()} says so; else null. */
    @Nullable
    public BackendException failure() {
        return report.latest().step() == Step.FAILED ? failure : null;
    }

    @Override
    public MoveProgress await() throws BackendException {
        MoveProgress end = ended.join();
        BackendException cause = failure;
        if (cause != null) {
            throw cause;
        }
        return end;
    }

    /** Like {@link #await()} with a time-out; false if the migration is still running then. */
    public boolean await(long nanos) throws BackendException {
        try {
            ended.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a migration never completes exceptionally", e);
        }
        await();
        return true;
    }

    public GuardedFactory target() {
        return target;
    }

    /** Runs a task after the end is reported, or at once if it has been. */
    public void afterwards(Runnable task) {
        var unused = notified.thenRun(task);
    }

    boolean isCanceled() {
        return fate.get() == Fate.CANCELED;
    }

    private MoveCanceledException canceled() {
        return new MoveCanceledException("the migration to " + target.name() + " was canceled" + canceledFor);
    }

    void checkGoingOn() throws BackendException {
        if (isCanceled()) {
            throw canceled();
        }
        BackendException broken = dependencies.queue().failure();
        if (broken != null) {
            throw new BackendException("the store failed: " + broken.getMessage(), broken);
        }
    }

    /** Throws if the migration is canceled, and otherwise keeps it from being canceled. */
    void seal() throws BackendException {
        checkGoingOn();
        if (!fate.compareAndSet(Fate.OPEN, Fate.SEALED)) {
            throw canceled();
        }
    }

    /** Only a serving member compacts, and only it sets a checkpoint writer. */
    private void awaitCompaction() throws BackendException {
        PendingCompaction compaction = new PendingCompaction(dependencies.store());
        if (dependencies.checkpoint() == null || compaction.finished()) {
            return;
        }
        log.info("defragmentation waits for the compaction at revision {}", compaction.revision());
        long begun = System.nanoTime();
        while (!compaction.finished() && System.nanoTime() - begun < COMPACTION_NANOS_MAX) {
            checkGoingOn();
            LockSupport.parkNanos(COMPACTION_POLL_NANOS);
        }
    }

    boolean changesEngine() {
        return !target.name().equals(from);
    }

    private void move() throws BackendException {
        if (!target.durable() && dependencies.writer().factory().durable()) {
            report.step(Step.CHECKPOINT);
            if (dependencies.checkpoint() == null) {
                throw new BackendException(
                        target.name() + " is not durable and the member cannot write a" + " checkpoint yet");
            }
            dependencies.checkpoint().complete((bytes, bytesTotal) -> {
                report.saved(bytes, bytesTotal);
                return fate.get() != Fate.CANCELED;
            });
        }
        if (!changesEngine()) {
            awaitCompaction();
        }
        checkGoingOn();
        // Deletions that are still buffered would otherwise be copied first and deleted afterwards.
        dependencies.queue().flush(false);
        EngineWriter writer = dependencies.writer();
        if (changesEngine()) {
            // Unlike a start, a switch can wait for a disk that has room for this.
            dependencies.directory().examine(target);
            moveToNextDirectory();
            return;
        }
        dependencies.freeSpace().awaitReclaimedSpace(dependencies.store(), this::checkGoingOn);
        dependencies.freeSpace().require(target, target, dependencies.store());
        DefragmentationLog lines =
                DefragmentationLog.begin(dependencies.directory().path(""), writer.sizes());
        moveToNextDirectory();
        lines.finish(writer.sizes());
    }

    private void moveToNextDirectory() throws BackendException {
        checkGoingOn();
        Marker marker = dependencies.directory().marker();
        if (marker == null) {
            throw new BackendException("the backend marker is missing");
        }
        String name = dependencies.directory().unclaimed(marker.next(target.name()));
        Copier next = new Copier(
                this, dependencies, report, new Marker(name, configured == null ? marker.configured() : configured));
        copier = next;
        next.run(trial);
    }
}
