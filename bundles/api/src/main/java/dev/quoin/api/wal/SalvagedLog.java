package dev.quoin.api.wal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import java.util.List;

/**
 * The data that can still be read from a damaged log after a snapshot mark. Records after the damage are verified by
 * the log's rolling checksum, which resumes there.
 *
 * @param metadata the log's metadata record
 * @param hardState the newest hard state; it was written after the damage, so term and vote are known
 * @param entries the readable entries after the mark, in index order. Below {@code wholeFrom}, entries may be missing,
 *     or may have been superseded by entries that are lost
 * @param wholeFrom the index from which the log is known to be complete; all lost entries are below it
 * @param certainTo the index up to which no lost entry can have superseded a readable one, because it was committed
 *     before the damaged records were written
 * @param end the position of the log's last entry, or an upper bound for it if no entry follows the damage
 */
@SuppressWarnings("ArrayRecordComponent") // the metadata is opaque and handed through
public record SalvagedLog(
        byte[] metadata, HardState hardState, List<Entry> entries, long wholeFrom, long certainTo, LogPosition end) {

    /** Creates a result with an immutable copy of the entries. */
    public SalvagedLog {
        entries = List.copyOf(entries);
    }
}
