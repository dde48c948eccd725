package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store that a stopping member left open, so that the next member need not reopen it. At most one; any thread.
 *
 * <p>Closing waits for the store's writer thread, which calls {@link ActiveStore}. So a method that may close the store must
 * not be called under that object's lock.
 */
final class RetainedStore {

    private static final Logger log = LoggerFactory.getLogger(RetainedStore.class);

    private record Left(BufferedStore store, Path directory) {}

    private @Nullable Left left;

    synchronized void keep(BufferedStore store, Path directory) {
        left = new Left(store, directory);
    }

    /** Takes the store if it is of this directory and has not failed; otherwise closes it and returns null. */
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

    /** A failure is only logged: the next start applies again from the log what the store lacks. */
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
