package dev.quoin.wal;

import dev.quoin.api.raft.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a log has after a mark. The newest are on the heap. Of the others it keeps only where their records are, and
 * reads them again when they are asked for. One thread at a time.
 */
final class ReplayedEntries extends AbstractList<Entry> implements RandomAccess {

    private static final long RUN_BYTES_MAX = 256 << 10;

    /** The heap that an entry takes beside its data. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    /** Entries of one term whose records follow each other in one segment, without another entry between them. */
    private static final class Run {
        final RecordPosition position;
        final int first;
        final long term;
        int count;
        long bytes;

        @Nullable
        List<Entry> held = new ArrayList<>();

        Run(RecordPosition position, int first, long term) {
            this.position = position;
            this.first = first;
            this.term = term;
        }
    }

    private final SegmentFiles files;
    private final long heapBytesMax;
    private final List<Run> runs = new ArrayList<>();
    private int size;

    /** The run that the next entry may join. */
    private @Nullable Run growing;

    /** The number of runs, from the first on, that are not on the heap. */
    private int dropped;

    private long heapBytes;
    private @Nullable Run lastRead;
    private List<Entry> lastReadEntries = List.of();

    ReplayedEntries(SegmentFiles files, long heapBytesMax) {
        this.files = files;
        this.heapBytesMax = heapBytesMax;
    }

    /** Appends an entry whose record is the next one after a position. */
    void append(Entry entry, RecordPosition position) {
        Run run = growing;
        if (run == null
                || run.term != entry.term()
                || run.bytes >= Math.min(RUN_BYTES_MAX, heapBytesMax)
                || !run.position.segment().equals(position.segment())) {
            run = new Run(position, size, entry.term());
            runs.add(run);
            growing = run;
        }
        Objects.requireNonNull(run.held).add(entry);
        run.count++;
        run.bytes += entry.size() + ENTRY_OVERHEAD_BYTES;
        heapBytes += entry.size() + ENTRY_OVERHEAD_BYTES;
        size = Math.incrementExact(size);
        while (heapBytes > heapBytesMax && dropped < runs.size() - 1) {
            Run oldest = runs.get(dropped++);
            oldest.held = null;
            heapBytes -= oldest.bytes;
        }
    }

    /** Removes all but the first {@code count} entries. */
    void truncate(int count) {
        while (size > count) {
            growing = null;
            Run last = runs.get(runs.size() - 1);
            last.count = Math.max(0, count - last.first);
            size = last.first + last.count;
            if (last.count == 0) {
                runs.remove(runs.size() - 1);
                heapBytes -= last.held == null ? 0 : last.bytes;
                dropped = Math.min(dropped, runs.size());
            }
        }
    }

    /** The term of the entry at a place in the list. */
    long term(int at) {
        return runAt(at).term;
    }

    /** Returns this list, or a copy that needs no file if all entries are on the heap. */
    List<Entry> finish() {
        return dropped == 0 ? List.copyOf(this) : this;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Entry get(int at) {
        Run run = runAt(Objects.checkIndex(at, size));
        if (run.held == null && run != lastRead) {
            try {
                lastReadEntries = read(run);
                lastRead = run;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return (run.held == null ? lastReadEntries : run.held).get(at - run.first);
    }

    private List<Entry> read(Run run) throws IOException {
        List<Entry> entries = new ArrayList<>(run.count);
        SegmentReader records = files.readerAt(run.position);
        while (entries.size() < run.count) {
            if (!records.next()) {
                throw records.damaged("entries are missing that were here when the WAL was opened");
            }
            if (records.type() == RecordType.ENTRY) {
                entries.add(records.entry());
            }
        }
        return entries;
    }

    private Run runAt(int at) {
        int low = 0;
        int high = runs.size() - 1;
        while (low < high && runs.get(high).first > at) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).first <= at) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return runs.get(high);
    }
}
