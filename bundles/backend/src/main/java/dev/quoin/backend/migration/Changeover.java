package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.buffer.WriterWork;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.SharedSnapshot;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a {@link Migration}, at which a complete copy takes the store's place. With a trial, the copy first serves while the
 * marker still names the old directory and that takes every write too. So no fault of the new engine in that time can cost the store.
 */
final class Changeover {
    private static final Logger log = LoggerFactory.getLogger(Changeover.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Migration.Dependencies dependencies;
    private final EngineWriter writer;
    private final Migration.Trial trial;
    private final Marker marker;
    /** Whether readers may hold snapshots of the copy. */
    private boolean served;

    private boolean markerMayNameCopy;

    Changeover(Migration.Dependencies dependencies, Migration.Trial trial, Marker marker) {
        this.dependencies = dependencies;
        this.writer = dependencies.writer();
        this.trial = trial;
        this.marker = marker;
    }

    /** Lets the copy serve for the trial's time, if there is a trial. {@code goingOn} throws to end it. */
    void tryCopy(OpenEngine to, CatchUp written, WriterWork.BoundaryTask goingOn, Runnable progress)
            throws BackendException {
        // The member keeps its log and its checkpoints for the engine that serves, which must also suit the other one.
        if (trial.time().isZero() || !to.factory.durable() || !writer.factory().durable()) {
            return;
        }
        writer.callAtBoundary(() -> {
            goingOn.run();
            written.finish();
            served = true;
            writer.beginTrial(to, trial.calls());
        });
        long end = System.nanoTime() + trial.time().toNanos();
        while (System.nanoTime() - end < 0 || trial.calls().runsSince(end)) {
            requireNoFailure(to);
            goingOn.run();
            if (System.nanoTime() - end < 0) {
                progress.run();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        dependencies.queue().flush(true);
    }

    private void requireNoFailure(OpenEngine to) throws BackendException {
        if (served && trial.calls().failures() > 0) {
            throw new BackendException("the engine " + to.factory.name() + " failed in its trial: "
                    + trial.calls().lastCause());
        }
    }

    /** Replays the last batches, replaces the marker and switches engines. Runs on the writer thread, which pauses for it. */
    void flip(OpenEngine to, CatchUp written) throws BackendException {
        requireNoFailure(to);
        written.finish();
        // Once the marker is replaced, a failure of the new engine could no longer cancel the switch.
        long sizeOnDisk = to.backend.sizeOnDisk();
        SharedSnapshot newest = to.snapshot();
        try {
            dependencies.directory().prepare(to, marker);
        } catch (BackendException e) {
            newest.release();
            throw e;
        }
        try {
            markerMayNameCopy = true;
            dependencies.directory().activate();
        } catch (BackendException e) {
            // It is unknown which directory the marker names after a restart, so neither may be written any more.
            newest.release();
            dependencies.queue().fail(e);
            throw e;
        }
        OpenEngine old = served ? writer.passTrial() : writer.engine();
        writer.retire(old, () -> remove(old.directory));
        writer.flipTo(to, newest, sizeOnDisk);
    }

    /** Closes the copy, and deletes it unless the marker may already name it. */
    void giveUp(@Nullable OpenEngine to) throws BackendException {
        if (served && to != null) {
            writer.callAtBoundary(() -> {
                writer.abandonTrial();
                writer.retire(to, this::removeCopy);
            });
            return;
        }
        try {
            if (to != null) {
                to.backend.close();
            }
        } catch (BackendException e) {
            // Closing writes, so it fails on a full disk.
            log.debug("closing {}", marker.directory(), e);
        }
        removeCopy();
        writer.callAtBoundary(() -> writer.teeInto(null));
    }

    private void removeCopy() {
        if (!markerMayNameCopy) {
            remove(marker.directory());
        }
    }

    private void remove(String name) {
        try {
            dependencies.directory().remove(name);
        } catch (BackendException e) {
            log.warn("{}; will retry at the next start", e.getMessage());
        }
    }
}
