package dev.quoin.wal;

import dev.quoin.api.env.Disk;
import dev.quoin.api.log.LogReader;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.WalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds committed entries by scanning the segments. It needs nothing from the log's writer.
 *
 * <p>A segment is named after the index that followed the log's end when it was begun. So a committed entry was written to the
 * newest segment whose name is not above its index, or to a later one, and each entry was written after its predecessor. The scan
 * starts in that segment, or where an earlier read began or ended, and passes over all records but that of the next entry.
 */
final class ScanningReader implements LogReader {

    private static final int POSITIONS_MAX = 256;

    private final Path directory;
    private final SegmentFiles files;

    /** By index, positions at or before the record of that committed entry. The oldest is first. */
    private final Map<Long, RecordPosition> positions = new LinkedHashMap<>();

    ScanningReader(Disk disk, Path directory) {
        this.directory = directory;
        this.files = new SegmentFiles(disk, directory);
    }

    @Override
    public synchronized List<Entry> read(long term, long from, long to) throws IOException {
        List<SegmentName> names = files.names();
        List<Entry> entries = new ArrayList<>();
        RecordPosition start = startOf(from, names);
        for (SegmentName segment : names.subList(names.indexOf(start.segment()), names.size())) {
            if (from + entries.size() < to) {
                scan(segment.equals(start.segment()) ? start : files.start(segment), term, from, to, entries);
            }
        }
        if (from + entries.size() < to) {
            throw new WalException(
                    directory + ": the WAL has no entry " + (from + entries.size()) + " of term " + term);
        }
        return entries;
    }

    private RecordPosition startOf(long index, List<SegmentName> names) throws IOException {
        int first = names.size() - 1;
        while (first >= 0 && names.get(first).index() > index) {
            first--;
        }
        if (first < 0) {
            throw new WalException(directory + ": no segment of the WAL reaches back to entry " + index);
        }
        RecordPosition nearest = null;
        long nearestIndex = 0;
        for (Map.Entry<Long, RecordPosition> known : positions.entrySet()) {
            if (known.getKey() <= index && known.getKey() > nearestIndex) {
                nearestIndex = known.getKey();
                nearest = known.getValue();
            }
        }
        return nearest != null && names.indexOf(nearest.segment()) >= first ? nearest : files.start(names.get(first));
    }

    /** Adds the next entries that one segment has after a position. */
    private void scan(RecordPosition start, long term, long from, long to, List<Entry> entries) throws IOException {
        SegmentReader records = files.readerAt(start);
        RecordPosition before = start;
        while (from + entries.size() < to && records.next()) {
            Entry entry = records.type() == RecordType.ENTRY ? records.entry() : null;
            if (entry != null && entry.term() == term && entry.index() == from + entries.size()) {
                if (entries.isEmpty()) {
                    remember(from, before);
                }
                entries.add(entry);
            }
            before = new RecordPosition(start.segment(), records.offset(), records.storedCrc());
        }
        if (from + entries.size() == to) {
            remember(to, before);
        }
    }

    private void remember(long index, RecordPosition position) {
        positions.put(index, position);
        if (positions.size() > POSITIONS_MAX) {
            positions.remove(positions.keySet().iterator().next());
        }
    }

    @Override
    public synchronized void release(long index) throws IOException {
        files.release(index);
    }

    /** Does not wait for a read, which then fails. */
    @Override
    public void close() throws IOException {
        files.close();
    }
}
