package dev.quoin.wal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds what a log holds after a mark from its records, and refuses what no member can have written.
 *
 * <p>An entry replaces all from its index on, also where it lies before the mark. A mark whose term is not that of the
 * entry at its index is a snapshot that replaced a log of another leader's: that log's entries after it are dropped.
 */
final class Replay implements LogScan.Visitor {

    private static final long UNKNOWN_TERM = -1;

    private final Path directory;
    private final SnapshotMark start;
    private final ReplayedEntries entries;
    private byte @Nullable [] metadata;
    private HardState hardState = HardState.EMPTY;
    private boolean markSeen;
    private long lastIndex;
    private long termAtStart = UNKNOWN_TERM;

    /** Marks after the start, by index. */
    private final TreeMap<Long, SnapshotMark> later = new TreeMap<>();

    /** The end of the last record. The first of a segment is its metadata, so this is in the segment of each entry. */
    private RecordPosition position = new RecordPosition(new SegmentName(0, 0), 0, 0);

    Replay(Path directory, SnapshotMark start, ReplayedEntries entries) {
        this.entries = entries;
        this.directory = directory;
        this.start = start;
        this.lastIndex = start.index();
    }

    @Override
    public void begin(SegmentName segment) {
        position = new RecordPosition(segment, 0, 0);
    }

    @Override
    public void visit(SegmentReader record) throws WalException, MalformedMessageException {
        byte[] bytes = record.window();
        int from = record.dataFrom();
        int end = record.dataEnd();
        switch (record.type()) {
            case RecordType.METADATA -> metadata(record);
            case RecordType.ENTRY -> entry(record.entry(), record);
            case RecordType.STATE -> hardState(MessageReader.hardState(bytes, from, end), record);
            case RecordType.MARK -> mark(MessageReader.mark(bytes, from, end), record);
            default -> throw record.damaged("unknown record type " + record.type());
        }
        position = new RecordPosition(position.segment(), record.offset(), record.storedCrc());
    }

    private void metadata(SegmentReader record) throws WalException {
        byte[] bytes = record.copyOfData();
        if (metadata != null && !Arrays.equals(metadata, bytes)) {
            throw record.damaged("conflicting metadata; the segments belong to different WALs");
        }
        metadata = bytes;
    }

    private void entry(Entry entry, SegmentReader record) throws WalException {
        if (Long.compareUnsigned(entry.index(), hardState.commit()) <= 0) {
            throw record.damaged("entry " + entry + " replaces a committed one; commit index " + hardState.commit());
        }
        if (Long.compareUnsigned(entry.index(), start.index()) <= 0) {
            forgetTail();
            termAtStart = entry.index() == start.index() ? entry.term() : UNKNOWN_TERM;
            return;
        }
        long slot = entry.index() - start.index() - 1;
        if (Long.compareUnsigned(slot, entries.size()) > 0) {
            throw record.damaged("entry " + entry + " follows entry " + lastIndex + "; a snapshot that covers the"
                    + " gap is required");
        }
        if (slot > 0 && Long.compareUnsigned(entry.term(), entries.term((int) slot - 1)) < 0) {
            throw record.damaged("entry " + entry + " follows one of the later term " + entries.term((int) slot - 1));
        }
        entries.truncate((int) slot);
        entries.append(entry, position);
        lastIndex = entry.index();
    }

    private void forgetTail() {
        entries.truncate(0);
        lastIndex = start.index();
    }

    private void hardState(HardState state, SegmentReader record) throws WalException {
        if (Long.compareUnsigned(state.term(), hardState.term()) < 0
                || Long.compareUnsigned(state.commit(), hardState.commit()) < 0) {
            throw record.damaged(state + " follows " + hardState);
        }
        hardState = state;
    }

    private void mark(SnapshotMark mark, SegmentReader record) throws WalException {
        if (mark.index() == start.index()) {
            if (mark.term() != start.term()) {
                throw record.damaged("the snapshot record at index " + mark.index() + " has term " + mark.term()
                        + ", the snapshot has term " + start.term());
            }
            markSeen = true;
            if (termAtStart != UNKNOWN_TERM && termAtStart != mark.term()) {
                forgetTail();
            }
        } else if (Long.compareUnsigned(mark.index(), start.index()) > 0) {
            later.put(mark.index(), mark);
        }
    }

    /** What was read, once all was read. */
    LogContent content() throws WalException {
        if (metadata == null || !markSeen) {
            throw new WalException(directory + ": the WAL has no snapshot record at index " + start.index()
                    + "; use an older snapshot");
        }
        if (Long.compareUnsigned(hardState.commit(), lastIndex) > 0) {
            throw new WalException(directory + ": the WAL ends at entry " + lastIndex + " but its commit index is "
                    + hardState.commit() + "; entries are missing. Remove this member and add it again, or restore"
                    + " a snapshot");
        }
        for (SnapshotMark mark : later.values()) {
            requireReached(mark);
        }
        return new LogContent(metadata, hardState, entries.finish());
    }

    /** A snapshot that was installed is not above the commit index; without it the entries before it are not known. */
    private void requireReached(SnapshotMark mark) throws WalException {
        long slot = mark.index() - start.index() - 1;
        if (Long.compareUnsigned(mark.index(), hardState.commit()) <= 0
                && slot < entries.size()
                && entries.term((int) slot) != mark.term()) {
            throw new WalException(directory + ": entry " + entries.term((int) slot) + "/" + mark.index()
                    + " was replaced by a snapshot"
                    + " of term " + mark.term() + ", which is needed to open the WAL. Restore the snapshot file"
                    + " from a backup, or remove this member and add it again");
        }
    }

    /** A mark above the commit index may be of a snapshot that was never accepted; an older one is right in any case. */
    LogEnd end() {
        Map.Entry<Long, SnapshotMark> newest = later.floorEntry(hardState.commit());
        return new LogEnd(newest == null ? start : newest.getValue(), lastIndex);
    }
}
