package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.StartReserve;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the engine that the marker names, or the chosen one if there is no marker. If the configured engine differs from the
 * setting recorded in the marker, the store migrates to it later, while the member serves. An unchanged setting has no effect,
 * so that it does not undo a switch made by command. Nor has a setting that names no installed engine: the store stays where it is.
 */
final class StoreOpener {

    private static final Logger log = LoggerFactory.getLogger(StoreOpener.class);

    private final StoreDirectory directory;
    private final EngineRegistry offer;
    private final String configured;

    StoreOpener(StoreDirectory directory, EngineRegistry offer, String configured) {
        this.directory = directory;
        this.offer = offer;
        this.configured = offer.spelled(configured);
    }

    /** The engine that {@link #open()} opens, or that the store migrates to once the member serves. */
    GuardedFactory target() throws BackendException {
        return target(directory.marker());
    }

    private GuardedFactory target(@Nullable Marker marker) throws BackendException {
        if (marker == null) {
            return offer.choose(configured);
        }
        return offer.named(wantsOther(marker) ? configured : marker.engine());
    }

    /** Returns the name of the store's engine, or else of the one for a new store. That engine need not be installed. */
    String requiredEngine() {
        try {
            Marker marker = directory.marker();
            if (marker != null) {
                return marker.engine();
            }
        } catch (BackendException e) {
            log.atDebug().setCause(e).log("cannot read which storage engine the data directory uses");
        }
        return configured.isEmpty() ? EngineRegistry.PREFERRED : configured;
    }

    private boolean wantsOther(Marker marker) {
        return offer.has(configured) && !configured.equals(marker.configured());
    }

    /** Whether the directory holds a durable store, or a store whose marker is lost. */
    boolean exists() throws BackendException {
        Marker marker = directory.marker();
        return marker == null
                ? directory.markerLost()
                : offer.named(marker.engine()).durable() && directory.begun(marker);
    }

    OpenEngine open() throws BackendException {
        directory.create();
        new StartReserve(directory).releaseIfNeeded();
        Marker marker = directory.marker();
        GuardedFactory target = target(marker);
        if (marker == null) {
            if (directory.markerLost()) {
                throw new DamagedStoreException("the backend marker is missing");
            }
            return fresh(target);
        }
        GuardedFactory active = offer.named(marker.engine());
        if (active.durable() && !directory.holds(marker)) {
            throw new DamagedStoreException("the backend marker names " + marker.directory() + ", which is missing");
        }
        directory.removeLeftovers(marker);
        if (!active.durable() && target.durable()) {
            // An engine that is not durable starts empty, so there is nothing to migrate.
            return activated(directory.open(target, directory.unclaimed(marker.next(target.name()))), false);
        }
        OpenEngine engine = directory.open(active, marker.directory());
        return wantsOther(marker) && target.name().equals(active.name()) ? activated(engine, false) : engine;
    }

    /** The marker is prepared first, so that a crash does not leave what looks like a store whose marker was lost. */
    private OpenEngine fresh(GuardedFactory factory) throws BackendException {
        String name = factory.name() + "-" + Marker.FIRST_GENERATION;
        directory.removeLeftovers(null);
        directory.write(new Marker(name, configured));
        return activated(directory.open(factory, name), true);
    }

    private OpenEngine activated(OpenEngine engine, boolean markerWritten) throws BackendException {
        boolean active = false;
        try {
            directory.sync(engine);
            if (!markerWritten) {
                directory.write(new Marker(engine.directory, configured));
            }
            directory.activate();
            active = true;
            return engine;
        } finally {
            if (!active) {
                engine.backend.close();
            }
        }
    }

    /**
     * Opens an engine in a new directory beside the active one.
     *
     * @param files the store's files; null for an empty store on the active engine
     */
    OpenEngine openNext(@Nullable CopiedFiles files) throws BackendException {
        directory.create();
        new StartReserve(directory).releaseIfNeeded();
        Marker marker = directory.intactMarker();
        GuardedFactory factory;
        if (files != null) {
            factory = offer.ofFormat(files.format());
        } else {
            factory = marker == null ? offer.choose(configured) : offer.named(marker.engine());
        }
        String name = directory.unclaimed(
                marker == null ? directory.unusedName(factory.name()) : marker.afterNext(factory.name()));
        directory.remove(name);
        if (files != null) {
            directory.link(files.directory(), name);
        }
        return directory.open(factory, name);
    }

    /** Removes the store, and keeps the choice of its engine. */
    void discard() throws BackendException {
        Marker marker = directory.intactMarker();
        if (marker == null || !offer.has(marker.engine())) {
            directory.discard(null, false);
        } else {
            directory.discard(marker, offer.named(marker.engine()).durable());
        }
    }
}
