package dev.quoin.server.offline;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.StoragePlanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a stopped member's data that its {@link StoragePlanner} chooses: the backend, or for a backend in memory a
 * checkpoint or the log alone.
 *
 * @param store the open backend, which the caller closes; null for one in memory
 * @param checkpoint null where the backend or the log alone is the source
 * @param start the snapshot from which the log is read
 */
public record CurrentCopy(
        @Nullable StateStore store, @Nullable Path checkpoint, Optional<StoredSnapshot> start) {

    /** The index of the last entry whose effect is in a database. */
    public static long index(BackendSnapshot database) throws IOException {
        return ConsistentIndex.read(database);
    }

    /** Whether two databases hold the same records. */
    public static boolean same(BackendSnapshot one, BackendSnapshot other) throws IOException {
        return StoragePlanner.samePairs(one, other);
    }
}
