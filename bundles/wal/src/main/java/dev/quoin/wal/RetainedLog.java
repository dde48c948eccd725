package dev.quoin.wal;

import dev.quoin.api.wal.SnapshotMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A log that its owner left open for the next one. The next open of its directory from its newest mark continues with
 * it, and reads nothing. At most one is kept. Thread-safe.
 */
final class RetainedLog {

    private @Nullable SegmentedLog log;

    synchronized void keep(SegmentedLog left) throws IOException {
        close();
        log = left;
    }

    /** The log, if it is in this directory and ends behind this mark. Any other one is closed, as its files are locked. */
    synchronized @Nullable SegmentedLog take(Path directory, SnapshotMark from) throws IOException {
        SegmentedLog left = log;
        if (left == null || !left.follows(directory, from)) {
            close();
            return null;
        }
        log = null;
        return left;
    }

    /** The newest mark of the log in this directory, if that one was left open. */
    synchronized Optional<SnapshotMark> newestMark(Path directory) {
        return log != null && log.isIn(directory) ? Optional.of(log.newestMark()) : Optional.empty();
    }

    synchronized void close() throws IOException {
        SegmentedLog left = log;
        log = null;
        if (left != null) {
            left.close();
        }
    }
}
