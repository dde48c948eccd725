package dev.quoin.wal;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The segments of a log that are open for reading beside its writer. They stay open until they are released, because the disk
 * cannot close a file that this process has locked, and each new opening would cost a descriptor. Thread-safe.
 */
final class SegmentFiles implements Closeable {

    private final Disk disk;
    private final Path directory;
    private final Map<SegmentName, DiskFile> open = new HashMap<>();
    private boolean closed;

    SegmentFiles(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** All segments, oldest first. */
    List<SegmentName> names() throws IOException {
        return SegmentName.list(disk, directory);
    }

    /** Returns a reader whose first record is the one at a position. */
    synchronized SegmentReader readerAt(RecordPosition position) throws IOException {
        if (closed) {
            throw new IOException(directory + ": the WAL is closed");
        }
        Path path = position.segment().in(directory);
        DiskFile file = open.get(position.segment());
        if (file == null) {
            file = disk.openReadOnly(path);
            open.put(position.segment(), file);
        }
        RunningCrc crc = new RunningCrc();
        crc.seed(position.crc());
        return new SegmentReader(file, path, false, crc, position.offset());
    }

    /** Returns the position after the checksum record with which a segment begins. */
    RecordPosition start(SegmentName segment) throws IOException {
        SegmentReader reader = readerAt(new RecordPosition(segment, 0, 0));
        if (!reader.next() || reader.type() != RecordType.CRC) {
            throw reader.damaged("the segment does not begin with its checksum record");
        }
        return new RecordPosition(segment, reader.offset(), reader.storedCrc());
    }

    /** Closes the segments that {@link OldSegments} may delete once this index is released, and those that are gone. */
    synchronized void release(long index) throws IOException {
        if (open.isEmpty()) {
            return;
        }
        List<SegmentName> names = names();
        int first = 0;
        while (first + 1 < names.size() && names.get(first + 1).index() < index) {
            first++;
        }
        closeAllBut(names.subList(first, names.size()));
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        closeAllBut(List.of());
    }

    private void closeAllBut(List<SegmentName> kept) throws IOException {
        for (SegmentName name : List.copyOf(open.keySet())) {
            if (!kept.contains(name)) {
                Objects.requireNonNull(open.remove(name)).close();
            }
        }
    }
}
