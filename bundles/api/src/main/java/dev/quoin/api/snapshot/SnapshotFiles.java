package dev.quoin.api.snapshot;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.wal.SnapshotMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The service that reads and writes etcd's {@code .snap} files. Each file holds the v2 store and Raft's metadata at one
 * log index. The methods block on disk I/O.
 */
@ConsumerType
public interface SnapshotFiles {

    /** Writes a snapshot to a file, and syncs both the file and its directory. */
    void save(Path directory, Snapshot snapshot) throws IOException;

    /**
     * Writes a snapshot like {@link #save(Path, Snapshot)}, but allows the provider to stream the data instead of
     * holding it on the heap.
     */
    default void save(Path directory, SnapshotMetadata metadata, ByteSource data) throws IOException {
        save(directory, new Snapshot(metadata, data.toByteArray()));
    }

    /**
     * Returns the newest readable snapshot that matches one of the write-ahead log's marks, if there is one. A damaged
     * file is renamed with the suffix {@code .broken} and skipped.
     */
    Optional<Snapshot> newest(Path directory, List<SnapshotMark> marks) throws IOException;

    /**
     * Finds a snapshot like {@link #newest}, but allows the provider to leave the data in the file instead of loading
     * it.
     */
    default Optional<StoredSnapshot> newestStored(Path directory, List<SnapshotMark> marks) throws IOException {
        return newest(directory, marks)
                .map(found -> new StoredSnapshot(found.metadata(), StoredBytes.of(found.data())));
    }

    /**
     * Deletes the oldest snapshot files, and leftover temporary files.
     *
     * @param keepIndex the index of a snapshot that must be kept together with all newer ones, or 0 for none
     * @param keep the number of snapshot files to keep, or 0 to keep all
     */
    void purge(Path directory, int keep, long keepIndex) throws IOException;
}
