package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.buffer.WriterPause;
import dev.quoin.backend.buffer.WriterWork;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.SharedSnapshot;
import dev.quoin.backend.engine.GuardedFactory;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the copy of a {@link Migration} until it takes the store's place, or is given up. Until then only the copier calls its engine. */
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
        try {
            copy = dependencies.directory().reopen(closing);
        } catch (DamagedStoreException e) {
            throw new CopyDiffersException(e);
        }
        return copy.backend;
    }

    /**
     * Brings the copy up to date while the writer thread pauses, which then replaces the marker and switches engines.
     *
     * @param last replays the last batches
     * @param sealing throws if the migration is canceled, and otherwise keeps it from being canceled
     * @return false if the copy took longer than the pause, and the store has gone on
     */
    boolean flip(long pauseNanos, WriterWork.BoundaryTask last, WriterWork.BoundaryTask sealing)
            throws BackendException {
        OpenEngine to = Objects.requireNonNull(copy);
        SharedSnapshot unused = null;
        try (WriterPause pause = writer.pause(pauseNanos)) {
            last.run();
            // Once the marker is replaced, a failure of the new engine could no longer cancel the switch.
            long sizeOnDisk = to.backend.sizeOnDisk();
            dependencies.directory().sync(to);
            SharedSnapshot newest = to.snapshot();
            unused = newest;
            boolean flipped = pause.endWith(() -> dependencies.guard().flip(() -> {
                sealing.run();
                replaceMarker();
                OpenEngine old = writer.engine();
                writer.retire(old, () -> remove(old.directory));
                writer.flipTo(to, newest, sizeOnDisk);
            }));
            unused = flipped ? null : newest;
            return flipped;
        } finally {
            if (unused != null) {
                unused.release();
            }
        }
    }

    private void replaceMarker() throws BackendException {
        dependencies.directory().write(marker);
        try {
            markerMayNameCopy = true;
            dependencies.directory().activate();
        } catch (BackendException e) {
            // It is unknown which directory the marker names after a restart, so neither may be written any more.
            dependencies.queue().fail(e);
            throw e;
        }
    }

    /** Closes the copy, and deletes it unless the marker may name it. */
    void giveUp() {
        try {
            if (copy != null) {
                copy.backend.close();
            }
        } catch (BackendException e) {
            // Closing writes, so it fails on a full disk.
            log.debug("closing {}", marker.directory(), e);
        }
        if (!markerMayNameCopy && !isNamedByAnother()) {
            remove(marker.directory());
        }
    }

    /** While the engine hung, a new version of this bundle, which knows nothing of the claim, may have used the name. */
    private boolean isNamedByAnother() {
        try {
            Marker active = dependencies.directory().marker();
            return active != null && active.directory().equals(marker.directory());
        } catch (BackendException unknown) {
            return true;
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
