package dev.quoin.backend.engine;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Disk;
import dev.quoin.api.storage.Stores;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An installed engine. It is asked for its description once, so that later questions run none of its code. Any thread. */
public final class GuardedFactory implements BackendFactory {

    private final BackendFactory plugin;
    private final Stores stores;
    private final String name;
    private final boolean keepsFileFormat;
    private final boolean durable;
    private final @Nullable String fileFormat;
    private final int keyBytesMax;
    private volatile boolean trusted;

    public GuardedFactory(BackendFactory plugin) {
        this(plugin, new DirectStores());
    }

    /** @param stores opens the engine's stores */
    public GuardedFactory(BackendFactory plugin, Stores stores) {
        EngineCalls calls = new EngineCalls(plugin.getClass().getName());
        this.plugin = plugin;
        this.stores = stores;
        this.keepsFileFormat = calls.callUnchecked(stores::keepsFileFormat);
        this.name = calls.callUnchecked(plugin::name);
        this.durable = calls.callUnchecked(plugin::durable);
        this.fileFormat = calls.callUnchecked(() -> Optional.ofNullable(plugin.fileFormat()))
                .orElse(null);
        this.keyBytesMax = calls.callUnchecked(plugin::keyBytesMax);
    }

    /** Wraps an engine that needs no examination. */
    public static GuardedFactory trusted(BackendFactory plugin) {
        GuardedFactory factory = new GuardedFactory(plugin);
        factory.trust();
        return factory;
    }

    /** Returns the registered service, only to identify it. */
    public BackendFactory plugin() {
        return plugin;
    }

    /** Returns whether the engine may have a store without an {@link Examination}. */
    public boolean isTrusted() {
        return trusted;
    }

    public void trust() {
        trusted = true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean durable() {
        return durable;
    }

    /** Returns null if a provider changes the engine's files, so that they are neither sent nor asked for. */
    @Override
    public @Nullable String fileFormat() {
        return keepsFileFormat ? fileFormat : null;
    }

    /** Returns the format of the engine itself. */
    public @Nullable String engineFormat() {
        return fileFormat;
    }

    @Override
    public int keyBytesMax() {
        return keyBytesMax;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return open(directory, null);
    }

    /** Opens a store whose failures are checked against the free space of {@code disk}, unless that is null. */
    public Backend open(Path directory, @Nullable Disk disk) throws BackendException {
        EngineCalls calls = new EngineCalls(name);
        EngineWrites writes = new EngineWrites(calls, durable ? disk : null, directory);
        return writes.call(
                () -> new GuardedBackend(calls, writes, Objects.requireNonNull(stores.open(plugin, directory))));
    }
}
