package dev.quoin.api.storage;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The core service through which every store is opened, whatever its engine. A wrapper of it therefore wraps all storage engines. Each
 * engine keeps its name and its limit on the length of keys. Any thread may call this service.
 */
@ConsumerType
@FunctionalInterface
public interface Stores {

    /**
     * Opens a store as {@link BackendFactory#open} does. A wrapper calls the next provider, and wraps the result.
     *
     * <p>A new store's directory is empty, or missing if the engine is not durable. A wrapper that keeps a file of its own there gives
     * the engine a subdirectory, because an engine may refuse a directory with other files. It must also open the stores that were
     * written before it came.
     *
     * @throws BackendException with a {@link RefusedException} as its cause, if the store is intact but this provider cannot read it
     */
    Backend open(BackendFactory engine, Path directory) throws BackendException;

    /**
     * Returns whether the engine's files are the same as without this provider and those after it. Only then may members exchange a store
     * by copying its files; otherwise they send its records.
     */
    default boolean keepsFileFormat() {
        return false;
    }
}
