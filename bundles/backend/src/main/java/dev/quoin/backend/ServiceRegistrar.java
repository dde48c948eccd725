package dev.quoin.backend;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Backends;
import dev.quoin.api.trial.EngineSwitch;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@link ActiveBackend} registered while the engine that the store needs is registered. Any thread. */
final class ServiceRegistrar {

    private static final Logger log = LoggerFactory.getLogger(ServiceRegistrar.class);

    private final BundleContext context;
    private final EngineRegistry offer;
    private final ActiveStore active;
    private final InstalledEngines installed;
    private volatile StoreDirectory directory;
    private final BundleListener listener = event -> update();
    private @Nullable ServiceRegistration<ActiveBackend> registration;
    private @Nullable ServiceRegistration<?> moves;
    private boolean closed;

    /** {@code directory} is where the member will open its store. */
    ServiceRegistrar(BundleContext context, EngineRegistry offer, ActiveStore active, StoreDirectory directory) {
        this.directory = directory;
        this.context = context;
        this.offer = offer;
        this.active = active;
        this.installed = new InstalledEngines(context);
    }

    /** Registers {@link Backends} and {@link EngineSwitch}, and listens for bundle events: an awaited bundle may turn out to have no engine. */
    synchronized void start() {
        context.addBundleListener(listener);
        moves = context.registerService(
                new String[] {Backends.class.getName(), EngineSwitch.class.getName()},
                new BackendOperations(offer, active, this::missingEngine),
                null);
    }

    /** The member will open its store in another directory. */
    void directory(StoreDirectory changed) {
        directory = changed;
        update();
    }

    void add(BackendFactory plugin) {
        GuardedFactory factory = offer.guard(plugin);
        if (installed.isShipped(factory)) {
            factory.trust();
        }
        if (offer.register(factory) && active.current() == null) {
            log.info("storage engine {} is available; restarting the member", factory.name());
            end();
        }
        update();
        active.arrived(factory.name());
    }

    private synchronized void end() {
        withdraw();
    }

    void remove(BackendFactory factory) {
        // The engine is removed only after the member has stopped, so that a store that is being opened still finds it.
        offer.retire(factory);
        active.leaves(factory);
        update();
        offer.remove(factory);
    }

    private synchronized void update() {
        if (closed) {
            // References are unbound after the component was deactivated.
            return;
        }
        if (!isServed()) {
            withdraw();
        } else if (registration == null) {
            registration = context.registerService(ActiveBackend.class, active, null);
        }
    }

    /** Whether to register the service. It is held back while the engine that the marker names may still be starting. */
    private boolean isServed() {
        return active.served(this::noneAwaited) && (active.current() != null || isKeptEngineThere() || noneAwaited());
    }

    /** See {@link Backends#missingEngine}. */
    private synchronized String missingEngine() {
        if (closed || isServed() || !noneAwaited()) {
            return "";
        }
        String engine = active.requiredEngine(directory);
        return offer.has(engine) ? "" : engine;
    }

    private boolean noneAwaited() {
        return !installed.awaited(offer.all(), active.configuredEngineMissing() || !isKeptEngineThere());
    }

    private boolean isKeptEngineThere() {
        try {
            Marker marker = directory.marker();
            return marker == null || offer.has(marker.engine());
        } catch (BackendException e) {
            // Opening the store reports this error.
            log.debug("the marker cannot be read", e);
            return true;
        }
    }

    /**
     * Unregisters the service, which stops the member on this thread while the engine still works, and closes the store if the
     * member has not.
     */
    private void withdraw() {
        ServiceRegistration<ActiveBackend> registered = registration;
        registration = null;
        if (registered != null) {
            registered.unregister();
        }
        try {
            active.close();
        } catch (BackendException e) {
            log.warn("failed to close the store: {}", e.getMessage());
        }
    }

    synchronized void close() {
        closed = true;
        context.removeBundleListener(listener);
        if (moves != null) {
            moves.unregister();
        }
        withdraw();
    }
}
