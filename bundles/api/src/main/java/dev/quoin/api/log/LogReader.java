package dev.quoin.api.log;

import dev.quoin.api.raft.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reads durable entries from a log's files, also while the log is written. It is thread-safe, and its methods block on
 * disk I/O.
 *
 * <p>A reader returns what the files hold. A provider may have changed the entries before it saved them, and an earlier
 * provider may have left the files, so a member compares the result with a checksum of its own before it uses it.
 */
@ConsumerType
public interface LogReader extends Closeable {

    /**
     * Returns consecutive entries of one term. They must be durable, and not overwritten. Index and term identify an
     * entry, so one that was overwritten is never returned in the place of another.
     *
     * @param from the first index
     * @param to the index after the last
     * @throws IOException if one of the entries is not in the files, or cannot be read
     */
    List<Entry> read(long term, long from, long to) throws IOException;

    /** Closes the files that hold only entries up to an index. Call this before they are deleted. */
    void release(long index) throws IOException;
}
