package dev.quoin.api.log;

import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.IOException;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/** The service that reads a write-ahead log in pieces. Any thread may call its methods. */
@ConsumerType
public interface LogReaders {

    /** Returns a reader of the log in a directory, which the caller closes. No file is opened before the first read. */
    LogReader reader(Path directory);

    /**
     * Opens a log with {@link WriteAheadLogs#open}. If that call reaches the log that this service belongs to, directly or
     * through wrappers, {@link LogContent#entries()} holds only its newest entries on the heap, and reads the others
     * when they are asked for. One thread at a time may use such a list, until its entries are released or the log is
     * closed. It throws {@link java.io.UncheckedIOException} if a read fails.
     *
     * @param heapBytesMax the size of the entries that the list may hold
     */
    WriteAheadLog openStreaming(WriteAheadLogs logs, Path directory, SnapshotMark from, long heapBytesMax)
            throws IOException;
}
