package dev.quoin.api.wal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An open write-ahead log. One thread owns it, and its writes block on disk I/O. After a write has thrown an exception,
 * it is unknown which records are durable, and the log may only be closed.
 */
@ConsumerType
public interface WriteAheadLog extends AutoCloseable {

    /**
     * Returns the data that was read when the log was opened, and drops the log's own reference to it.
     *
     * @throws IllegalStateException if the content has already been taken
     */
    LogContent takeContent();

    /**
     * Appends the entries, followed by the hard state unless it is empty. As in etcd, the log is synced if there are
     * entries, or if the term or vote has changed. An entry whose index is already in the log replaces that entry and
     * all later ones. A new segment file is started when the current one is full.
     */
    void save(HardState hardState, List<Entry> entries) throws IOException;

    /** Makes everything appended so far durable. */
    void sync() throws IOException;

    /** Appends a snapshot mark and syncs the log. The snapshot's file must already be durable. */
    void saveMark(SnapshotMark mark) throws IOException;

    /**
     * Declares that the entries up to {@code index} are no longer needed, so that {@link #purge} may delete their
     * segment files.
     */
    void release(long index) throws IOException;

    /**
     * Deletes the oldest segment files that contain only released entries. One thread at a time may call this, even
     * while the owner is writing.
     *
     * @param keep the minimum number of segments to keep, or 0 to keep all
     * @return number of deleted segments
     */
    int purge(int keep) throws IOException;

    /** Returns the number of bytes appended since the log was opened. */
    long bytesWritten();

    /**
     * Releases the log but keeps its files open and locked, so that the next {@link WriteAheadLogs#open} of this
     * directory in the same OSGi framework need not read them. If that is not possible, the log is closed. The caller
     * must not use it afterwards.
     *
     * @param newest the newest entries that were saved, in index order; they should reach back to the newest mark
     */
    default void leaveOpen(List<Entry> newest) throws IOException {
        close();
    }

    /** Closes the log's files and releases their locks. */
    @Override
    void close() throws IOException;
}
