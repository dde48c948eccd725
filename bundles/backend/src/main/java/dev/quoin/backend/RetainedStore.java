package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store that its owner left open for the next one, who so goes on with it at once. At most one; any thread.
 *
 * <p>Closing waits for the store's own thread, which asks {@link ActiveStore} whether its files go too: so nothing here is
 * called under that one's lock.
 */
final class RetainedStore {

    private static final Logger log = LoggerFactory.getLogger(RetainedStore.class);

    /** With the directory that it was opened for. */
    private record Left(BufferedStore store, Path directory) {}

    private @Nullable Left left;

    synchronized void keep(BufferedStore store, Path directory) {
        left = new Left(store, directory);
    }

    /** The store, if it is of this directory and well; any other one is closed. */
    @Nullable
    BufferedStore take(Path directory) {
        Left taken = taken();
        if (taken != null && taken.directory.equals(directory) && taken.store.failure() == null) {
            return taken.store;
        }
        close(taken);
        return null;
    }

    void close() {
        close(taken());
    }

    private synchronized @Nullable Left taken() {
        Left taken = left;
        left = null;
        return taken;
    }

    /** That it fails concerns nobody who opens the directory next: what the store lacks is applied again from the log. */
    private static void close(@Nullable Left taken) {
        if (taken != null) {
            try {
                taken.store.close();
            } catch (BackendException e) {
                log.warn("failed to close the retained store: {}", e.getMessage());
            }
        }
    }
}
