package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.StoredSnapshot;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Which copy of a member's data is current, as {@link StoragePlanner} found it.
 *
 * @param file the source's file or directory
 * @param start the snapshot from which the log is replayed; empty for the log's first entry
 * @param store the open backend if that is the source, which the caller closes
 * @param reason why the backend is not the source; empty if it is
 */
public record StoragePlan(
        Source source,
        Path file,
        Optional<StoredSnapshot> start,
        @Nullable StateStore store,
        String reason) {

    /** The copies, in the order of preference. All but {@link #BACKEND} replace the backend. */
    public enum Source {
        /** Another member's database, which {@code etcdutl rebuild} has fetched. */
        FETCHED_DATABASE,
        BACKEND,
        /** What the leader sent with the newest snapshot, whose installation was interrupted. */
        RECEIVED_SNAPSHOT,
        /** The database of an etcd that used this directory. */
        ETCD_DATABASE,
        CHECKPOINT,
        /** The log alone, which reaches back to its first entry. */
        LOG
    }

    /** The index of {@link #start}, or 0. */
    public long index() {
        return StoragePlanner.indexOf(start);
    }
}
