package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.SharedSnapshot;
import dev.quoin.backend.engine.GuardedFactory;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the copy of a {@link Migration} until it takes the store's place, or is given up. Nobody else reads it before. */
final class Changeover {

    private static final Logger log = LoggerFactory.getLogger(Changeover.class);

    private final Migration.Dependencies dependencies;
    private final EngineWriter writer;
    private final Marker marker;

    private @Nullable OpenEngine copy;
    private boolean markerMayNameCopy;

    Changeover(Migration.Dependencies dependencies, Marker marker) {
        this.dependencies = dependencies;
        this.writer = dependencies.writer();
        this.marker = marker;
    }

    Backend open(GuardedFactory target) throws BackendException {
        copy = dependencies.directory().open(target, marker.directory());
        return copy.backend;
    }

    /** Closes the copy and opens it again, so that the engine can answer only from its files. */
    Backend reopen() throws BackendException {
        OpenEngine closing = Objects.requireNonNull(copy);
        closing.backend.sync();
        copy = null;
        closing.backend.close();
        copy = dependencies.directory().reopen(closing);
        return copy.backend;
    }

    /** Replays the last batches, replaces the marker and switches engines. Runs on the writer thread, which pauses for it. */
    void flip(CatchUp written) throws BackendException {
        OpenEngine to = Objects.requireNonNull(copy);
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
        OpenEngine old = writer.engine();
        writer.retire(old, () -> remove(old.directory));
        writer.flipTo(to, newest, sizeOnDisk);
    }

    /** Closes the copy, and deletes it unless the marker may already name it. */
    void giveUp() throws BackendException {
        try {
            if (copy != null) {
                copy.backend.close();
            }
        } catch (BackendException e) {
            // Closing writes, so it fails on a full disk.
            log.debug("closing {}", marker.directory(), e);
        }
        if (!markerMayNameCopy) {
            remove(marker.directory());
        }
        writer.callAtBoundary(() -> writer.teeInto(null));
    }

    private void remove(String name) {
        try {
            dependencies.directory().remove(name);
        } catch (BackendException e) {
            log.warn("{}; will retry at the next start", e.getMessage());
        }
    }
}
