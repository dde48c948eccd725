package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.api.storage.Stores;
import dev.quoin.backend.checksum.ChecksummedFiles;
import dev.quoin.backend.engine.DirectStores;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.common.datadir.EngineNames;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The storage engines that are installed, and the choice among them. Any thread. */
final class EngineRegistry {

    /** The default engine, if it is installed. */
    static final String PREFERRED = "xodus";

    private final Map<String, GuardedFactory> factories = new TreeMap<>();
    private final Set<GuardedFactory> retired = new HashSet<>();

    /** The names that {@link #named} did not find. */
    private final Set<String> missed = new HashSet<>();

    private final @Nullable AddedEngines added;
    private final Stores stores;

    EngineRegistry() {
        this(null, new DirectStores());
    }

    /** @param added loads an engine that is not registered; null in a member, where all engines are services */
    EngineRegistry(@Nullable AddedEngines added, Stores stores) {
        this.added = added;
        this.stores = stores;
    }

    /** Returns an engine whose stores are opened through the providers. */
    GuardedFactory guard(BackendFactory plugin) {
        return new GuardedFactory(plugin, stores);
    }

    private GuardedFactory trusted(BackendFactory plugin) {
        GuardedFactory factory = guard(plugin);
        factory.trust();
        return factory;
    }

    /** Adds an engine that needs no examination. */
    void add(BackendFactory plugin) {
        register(trusted(plugin));
    }

    /** Adds an engine, and returns whether {@link #named} has failed to find it before. */
    synchronized boolean register(GuardedFactory factory) {
        factories.put(factory.name(), factory);
        return missed.remove(factory.name());
    }

    /** Marks an engine whose bundle is stopping. Until it is removed it can still be opened, but is no longer listed. */
    synchronized void retire(BackendFactory plugin) {
        factories.values().stream()
                .filter(factory -> factory.plugin() == plugin)
                .forEach(retired::add);
    }

    synchronized void remove(BackendFactory plugin) {
        factories.values().removeIf(factory -> factory.plugin() == plugin);
        retired.removeIf(factory -> factory.plugin() == plugin);
    }

    /** Whether there is no engine other than retired ones. */
    synchronized boolean isEmpty() {
        return retired.containsAll(factories.values());
    }

    /** Whether an engine is registered and not retired. */
    synchronized boolean has(String name) {
        GuardedFactory factory = factories.get(name);
        return factory != null && !retired.contains(factory);
    }

    /** The name of the engine that a user means, in whatever letter case; what the user wrote if there is none. */
    synchronized String spelled(String written) {
        return EngineNames.spelled(written, factories.keySet());
    }

    /** The engines that are not retired, ordered by name. */
    synchronized List<GuardedFactory> all() {
        return factories.values().stream()
                .filter(factory -> !retired.contains(factory))
                .toList();
    }

    synchronized GuardedFactory named(String name) throws BackendException {
        GuardedFactory factory = factories.get(name);
        if (factory == null && added != null) {
            return trusted(added.load(name));
        }
        if (factory == null) {
            missed.add(name);
            throw new EngineMissingException(
                    "storage engine " + name + " is not installed; installed engines: " + factories.keySet()
                            + ". Add its storage feature; bin/etcd also loads its jar from <data-dir>/quoin.bundles");
        }
        return factory;
    }

    /** The engine that reads a {@link ChecksummedFiles} format. */
    synchronized GuardedFactory ofFormat(String format) throws BackendException {
        for (GuardedFactory factory : factories.values()) {
            String own = factory.engineFormat();
            if (own != null && ChecksummedFiles.format(own).equals(format)) {
                return factory;
            }
        }
        throw new EngineMissingException("no installed storage engine reads the format " + format
                + "; installed engines: " + factories.keySet() + ". Add its storage feature");
    }

    /** The engine for a directory without a marker. */
    synchronized GuardedFactory choose(String configured) throws BackendException {
        if (!configured.isEmpty()) {
            return named(configured);
        }
        if (factories.isEmpty() && added != null) {
            return trusted(added.load(""));
        }
        if (factories.size() > 1 && !factories.containsKey(PREFERRED)) {
            throw new BackendException(
                    "several storage engines are installed: set storage-backend to one of " + factories.keySet());
        }
        return factories.size() == 1 ? factories.values().iterator().next() : named(PREFERRED);
    }
}
