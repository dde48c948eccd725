package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.SharedSnapshot;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.EngineFaultException;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.pin.Pins;
import dev.quoin.backend.pin.RevocableSnapshot;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Fills, tries and compares the copy of a {@link Migration}, and makes it the store. It works on the migration's thread, which alone calls
 * the copy's engine until then. So an engine that hangs holds up only that thread.
 */
final class Copier {

    /** The writer's first pause for the changeover. It is doubled for a copy that has answered, but too late. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long TRIAL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Migration migration;
    private final Migration.Dependencies dependencies;
    private final GuardedFactory target;
    private final ProgressReport report;
    private final String name;
    private final Changeover changeover;
    private final TeeQueue tee;
    private volatile @Nullable RevocableSnapshot pinned;

    /** Counts the old data and the queue's file, from the first queued batch on. */
    private volatile Pins.@Nullable Pin held;

    /** The number of batches that the copy lacks of {@link #pinned}. */
    private int behindPinned;

    /** @param marker names the copy's directory */
    Copier(Migration migration, Migration.Dependencies dependencies, ProgressReport report, Marker marker) {
        this.migration = migration;
        this.dependencies = dependencies;
        this.target = migration.target();
        this.report = report;
        this.name = marker.directory();
        this.changeover = new Changeover(dependencies, marker);
        StoreDirectory directory = dependencies.directory();
        this.tee = new TeeQueue(directory.disk(), directory.path(name + ".tee"), TeeQueue.MEMORY_BYTES_MAX.getAsLong());
    }

    void run(Migration.Trial trial) throws BackendException {
        Runnable release = dependencies.directory().claim(name);
        boolean flipped = false;
        try (tee) {
            // Something may be left of an attempt that failed.
            dependencies.directory().remove(name);
            move(trial);
            flipped = true;
        } finally {
            closePin();
            if (!flipped) {
                changeover.giveUp();
            }
            release.run();
        }
    }

    /** Frees what a canceled copier that does not return holds of the store. Any thread. */
    void abandon() throws BackendException {
        RevocableSnapshot source = pinned;
        try (source) {
            tee.close();
        } finally {
            closePin();
        }
    }

    private void closePin() {
        Pins.Pin pin = held;
        if (pin != null) {
            pin.close();
        }
    }

    private void move(Migration.Trial trial) throws BackendException {
        Backend to = changeover.open(target);
        Digest expected = copy(to);
        if (!trial.time().isZero()) {
            expected = tryCopy(to, trial);
        }
        report.checking();
        if (migration.changesEngine() && target.durable()) {
            to = changeover.reopen();
        }
        expected.verify(to, records -> {
            report.checked(records);
            betweenPieces(0);
        });
        report.catchingUp(tee.size());
        CatchUp written = new CatchUp(tee, to, migration.changesEngine());
        for (long pauseNanos = PAUSE_NANOS; ; pauseNanos *= 2) {
            written.run(batches -> {
                report.behind(batches);
                betweenPieces(0);
            });
            migration.checkGoingOn();
            if (!target.durable() && dependencies.writer().factory().durable()) {
                dependencies.freeSpace().requireWithinLimit(to.sizeOnDisk());
            }
            if (changeover.flip(pauseNanos, () -> written.replay(tee.size()), migration::seal)) {
                return;
            }
        }
    }

    /**
     * Checks for cancellation and for free space before a piece of {@code nextBytes} is copied. The queue spills to disk with
     * every target.
     */
    private void betweenPieces(long nextBytes) throws BackendException {
        migration.checkGoingOn();
        tee.sync();
        long served = tee.addedBytes() + dependencies.queue().view().bufferedBytes();
        dependencies.freeSpace().requireReserve(target.durable() ? nextBytes : 0, served);
    }

    /** Returns a snapshot of the store, which the caller closes. Every later batch is queued. */
    private RevocableSnapshot pin() throws BackendException {
        EngineWriter writer = dependencies.writer();
        writer.callAtBoundary(() -> {
            // On the writer thread, so that a canceled copier never takes the batches of a later migration.
            migration.checkGoingOn();
            writer.teeInto(tee::add);
            behindPinned = tee.size();
            SharedSnapshot state = writer.engine().snapshot();
            pinned = new RevocableSnapshot(state.stored(), state::release);
            if (held == null) {
                held = dependencies.pins().add(state.directory(), tee::fileBytes, migration::cancel);
            }
        });
        return Objects.requireNonNull(pinned);
    }

    private Digest copy(Backend to) throws BackendException {
        try (RevocableSnapshot source = pin()) {
            long pairs = 0;
            for (Bucket bucket : Bucket.values()) {
                pairs += source.count(bucket);
            }
            report.copying(pairs);
            return new SnapshotCopy(new CopyProgress()).copy(source, to);
        }
    }

    /** Applies the store's batches to the copy as they come. Returns the store's digest at the end, when the copy has the same batches. */
    private Digest tryCopy(Backend to, Migration.Trial trial) throws BackendException {
        CatchUp written = new CatchUp(tee, to, true);
        written.run(batches -> duringTrial());
        long end = System.nanoTime() + trial.time().toNanos();
        while (System.nanoTime() - end < 0) {
            duringTrial();
            if (tee.size() > 0) {
                tryBatch(written, trial);
            } else {
                LockSupport.parkNanos(TRIAL_POLL_NANOS);
            }
        }
        // A small batch may wait for longer than the trial lasts.
        dependencies.queue().flush(false);
        try (RevocableSnapshot source = pin()) {
            for (int i = 0; i < behindPinned; i++) {
                duringTrial();
                tryBatch(written, trial);
            }
            return Digest.of(source, records -> duringTrial());
        }
    }

    private void duringTrial() throws BackendException {
        report.trying();
        betweenPieces(0);
    }

    private void tryBatch(CatchUp written, Migration.Trial trial) throws BackendException {
        trial.calls().count();
        try {
            written.replay(1);
        } catch (NoSpaceException e) {
            throw e;
        } catch (BackendException | RuntimeException e) {
            // A failure of the queue's file is not the engine's.
            tee.checkUsable();
            if (e instanceof CopyDiffersException) {
                trial.calls().failed(String.valueOf(e.getMessage()));
            } else {
                trial.calls().failed(EngineFaultException.unwrap(e));
            }
            throw new BackendException(
                    "the engine " + target.name() + " failed in its trial: "
                            + trial.calls().lastCause(),
                    e);
        }
    }

    private final class CopyProgress implements SnapshotCopy.Progress {
        private final RateLimiter limiter = dependencies.limiter();
        private final SyncSpacing spacing = new SyncSpacing();

        @Override
        public void writing(long bytes) throws BackendException {
            betweenPieces(bytes);
        }

        @Override
        public void syncing() {
            spacing.beforeSync(() -> limiter.isSet() || isPressed() || migration.isCanceled());
        }

        @Override
        public void synced() {
            spacing.afterSync();
        }

        @Override
        public void copied(long keys, long bytes) throws BackendException {
            report.copied(keys, bytes);
            if (limiter.isSet() && !isPressed()) {
                limiter.acquire(bytes, migration::isCanceled);
            }
        }

        private boolean isPressed() {
            return Objects.requireNonNull(held).isPressed();
        }
    }
}
