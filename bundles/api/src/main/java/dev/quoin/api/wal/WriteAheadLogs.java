package dev.quoin.api.wal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The service that creates, opens and repairs write-ahead logs. Any thread may call its methods, which block on disk
 * I/O. The caller closes each log that it creates or opens.
 *
 * <p>If a wrapper does not implement a default method, the member calls that method on the provider below the wrapper. The default
 * repairs say that they are not implemented by the cause of their exception, an {@link UnsupportedOperationException}.
 */
@ConsumerType
public interface WriteAheadLogs {

    /** Returns whether the directory holds a log. */
    boolean exists(Path directory) throws IOException;

    /**
     * Checks that the log is not in use. Call this before changing anything in a member's data directory.
     *
     * @throws WalException if another process, or another member in this one, has the log open
     */
    default void checkUnused(Path directory) throws IOException {}

    /**
     * Locks a log without reading it, so that the rest of the member's data directory can be changed safely. Close the
     * result before calling {@link #open}.
     *
     * @throws WalException if another process, or another member in this one, has the log open
     */
    default Closeable lock(Path directory) throws IOException {
        checkUnused(directory);
        return () -> {};
    }

    /**
     * Creates and opens a log in a directory that has none. The log is built under a temporary name and then renamed,
     * so a crash leaves either a complete log or none.
     *
     * @param metadata the bytes of etcd's {@code Metadata} message
     */
    WriteAheadLog create(Path directory, byte[] metadata) throws IOException;

    /**
     * Reads a log from a snapshot mark onwards, and opens it for appending. A partly written last record is truncated,
     * and the original file is kept with the suffix {@code .broken}. Any other damage causes an exception.
     *
     * @throws DamagedLogException if records that were durable cannot be read
     * @throws WalException if the log is in use by another process or does not hold the mark
     */
    WriteAheadLog open(Path directory, SnapshotMark from) throws IOException;

    /**
     * Returns the log's snapshot marks up to its commit index, oldest first. A {@code .snap} file that matches none of
     * them must not be used. Damaged records are skipped under the same conditions as in {@link #salvage}.
     */
    List<SnapshotMark> marks(Path directory) throws IOException;

    /**
     * Returns the newest of the {@link #marks}, if there is one. The log is searched from its end, and only as far as
     * necessary.
     */
    Optional<SnapshotMark> newestMark(Path directory) throws IOException;

    /**
     * Reads the intact records of a damaged log, without changing its files. A damaged record is skipped only if its
     * length is plausible, the rolling checksum resumes after it, and a hard state follows later in the log.
     *
     * @throws WalException if the damage cannot be skipped safely; the message says why
     */
    default SalvagedLog salvage(Path directory, SnapshotMark from) throws IOException {
        throw new WalException(
                directory + ": this log cannot be read around damage", new UnsupportedOperationException());
    }

    /**
     * Repairs a damaged log by discarding everything up to a durable snapshot. It writes a new segment with the
     * snapshot's mark, the later entries and the hard state, and keeps the old segments with the suffix
     * {@code .broken}. The repair tolerates a crash at any point.
     *
     * @param from the mark that was passed to {@link #salvage}
     * @param snapshot the mark of a snapshot that covers all lost entries, and is not beyond the log's last entry
     * @throws WalException if the log cannot be salvaged, or an entry after the snapshot is lost
     */
    default void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        throw new WalException(directory + ": this log cannot be begun again", new UnsupportedOperationException());
    }

    /**
     * Repairs a log like {@link #beginAnew}, for the case that entries after the snapshot are lost. All entries after
     * the snapshot are discarded, and the commit index is reset to the snapshot's index. The term and the vote are
     * kept.
     *
     * @param snapshot the mark of a snapshot that is not beyond the log's last entry
     * @throws WalException if the log cannot be salvaged
     */
    default void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        throw new WalException(directory + ": this log cannot be begun again", new UnsupportedOperationException());
    }
}
