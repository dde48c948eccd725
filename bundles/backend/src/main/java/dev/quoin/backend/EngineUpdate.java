package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.EngineFaultException;
import dev.quoin.backend.engine.GuardedFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new version of the engine in use from replacing the store. If a store that has just served is damaged in the hands of that
 * version, the version is the likely cause. The member's start then fails, so that the update is rolled back. The version after that may
 * rebuild the store, because the refused one may really have damaged it.
 *
 * <p>The engines are referenced weakly, or their replaced bundles would stay in memory. Any thread.
 */
final class EngineUpdate {

    private record Served(Path directory, String name, WeakReference<GuardedFactory> engine) {}

    private final EngineRegistry offer;
    private @Nullable Served served;
    private @Nullable WeakReference<GuardedFactory> refused;

    EngineUpdate(EngineRegistry offer) {
        this.offer = offer;
    }

    /**
     * Notes the end of a member's use of its store.
     *
     * @param sound whether all reads and writes have succeeded
     */
    synchronized void ended(StoreDirectory directory, GuardedFactory engine, boolean sound) {
        served = sound && engine.durable()
                ? new Served(directory.path(""), engine.name(), new WeakReference<>(engine))
                : null;
        refused = null;
    }

    /** Throws if the store in this directory, which seems to be damaged, must not be replaced. */
    synchronized void refuseReplacement(StoreDirectory directory, BackendException finding) throws BackendException {
        Served before = served;
        if (before == null || !before.directory().equals(directory.path(""))) {
            return;
        }
        Marker marker = directory.intactMarker();
        if (marker == null || !marker.engine().equals(before.name())) {
            return;
        }
        GuardedFactory now = offer.named(before.name());
        if (now != before.engine().get() && (refused == null || refused.get() == now)) {
            refused = new WeakReference<>(now);
            throw new EngineFaultException(
                    "the new version of the storage engine " + before.name()
                            + " cannot read what the previous one has stored: " + finding.getMessage(),
                    finding);
        }
    }
}
