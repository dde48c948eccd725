package dev.quoin.api.backend;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The entry point of a storage engine, which opens its stores. Register it as an OSGi service with the property
 * {@link #NAME}. Any thread may call a factory, so it should keep no state about the stores that it opens.
 */
@ConsumerType
public interface BackendFactory {

    /** The service property that holds the engine's name. Its value should equal {@link #name()}. */
    String NAME = "backend";

    /** Returns the name by which {@code --storage-backend} selects this engine. */
    String name();

    /** Returns whether this engine keeps its data after the process exits. */
    boolean durable();

    /**
     * Returns the {@link StoreFiles#format} of this engine's files, or null if a store cannot be copied by copying its
     * files.
     */
    default @Nullable String fileFormat() {
        return null;
    }

    /**
     * Returns the length in bytes of the longest key that this engine can store, which must be at least 64. The member
     * passes no longer key to the engine: it stores such a record under a hash of its key. No key is empty.
     */
    default int keyBytesMax() {
        return 128;
    }

    /**
     * Opens the store in a directory, and creates an empty store if there is none. This method may block, and the
     * calling thread is never interrupted. The caller closes the result.
     *
     * @throws StoreInUseException if the store is already open, in this process or another
     * @throws BackendException if the files are damaged or belong to another engine, or the operating system reports an
     *     error. Such an error must be among the causes as a {@link java.io.IOException}, or the member treats the
     *     store as damaged; see {@link DamagedStoreException#classify}. The member recognizes a full disk by itself
     */
    Backend open(Path directory) throws BackendException;
}
