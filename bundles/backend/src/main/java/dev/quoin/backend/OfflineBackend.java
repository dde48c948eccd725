package dev.quoin.backend;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Disk;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.storage.Stores;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.engine.DirectStores;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/** The active backend for a command that works on a stopped member's directory, outside the framework. */
public final class OfflineBackend {

    private OfflineBackend() {}

    /**
     * Opens what the marker names, with any engine that the member has. An engine that is not on the class path is loaded from
     * its bundle when it is first needed.
     */
    public static ActiveBackend ofMember(Disk disk, Stores stores, Path dataDirectory) {
        return create(disk, new EngineRegistry(AddedEngines.of(dataDirectory), stores), onClassPath(), 0, 0);
    }

    /** Creates a temporary store in an empty directory, with the default engine or else with another of the distribution. */
    public static ActiveBackend temporary(Disk disk, Path directory) {
        return temporary(disk, new DirectStores(), directory);
    }

    /** The same for a copy of a member's data, which must be stored through that member's providers. */
    public static ActiveBackend temporary(Disk disk, Stores stores, Path directory) {
        List<BackendFactory> best = onClassPath().stream()
                .sorted(Comparator.comparing(
                                (BackendFactory engine) -> !engine.name().equals(EngineRegistry.PREFERRED))
                        .thenComparing(engine -> !engine.durable()))
                .limit(1)
                .toList();
        return create(disk, new EngineRegistry(AddedEngines.of(directory), stores), best, 0, 0);
    }

    private static List<BackendFactory> onClassPath() {
        return ServiceLoader.load(BackendFactory.class, OfflineBackend.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    /** Opens what the marker names, if its engine is among these; an engine is never changed. */
    public static ActiveBackend of(Disk disk, List<BackendFactory> engines) {
        return of(disk, engines, 0, 0);
    }

    /**
     * Like {@link #of(Disk, List)}, with other batch limits.
     *
     * @param batchMillis age at which a batch is sent to the engine; 0 means the default
     * @param batchOperations number of operations at which it is sent; 0 means the default
     */
    public static ActiveBackend of(Disk disk, List<BackendFactory> engines, long batchMillis, int batchOperations) {
        return create(disk, new EngineRegistry(), engines, batchMillis, batchOperations);
    }

    private static ActiveBackend create(
            Disk disk, EngineRegistry offer, List<BackendFactory> engines, long batchMillis, int batchOperations) {
        engines.forEach(offer::add);
        return new ActiveStore(
                disk, offer, new StoreMeters(Meters.NONE), Batching.of(batchMillis, batchOperations), "");
    }
}
