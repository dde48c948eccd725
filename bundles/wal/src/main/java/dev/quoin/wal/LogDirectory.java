package dev.quoin.wal;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes, opens and looks through the log in one directory. */
final class LogDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private static final String FIRST_SEGMENT_UNFINISHED = "first.tmp";

    private final WalContext context;
    private final Disk disk;
    private final Path directory;

    LogDirectory(WalContext context, Path directory) {
        this.context = context;
        this.disk = context.disk();
        this.directory = directory.toAbsolutePath().normalize();
    }

    boolean holdsLog() throws IOException {
        return !SegmentName.list(disk, directory).isEmpty();
    }

    /** An owner always holds the lock of the newest segment. */
    Closeable lock() throws IOException {
        List<SegmentName> names = SegmentName.list(disk, directory);
        if (names.isEmpty() || context.retained().newestMark(directory).isPresent()) {
            return () -> {};
        }
        SegmentName newest = names.get(names.size() - 1);
        DiskFile file = disk.open(newest.in(directory));
        try {
            lock(file, newest);
            return file::close;
        } catch (IOException | RuntimeException | LinkageError e) {
            file.close();
            throw e;
        }
    }

    /**
     * Writes the first segment under a temporary name; the rename makes the log exist. The directory itself stays, since it
     * may be a mount point, and so do other files in it, such as {@code lost+found}.
     */
    SegmentedLog create(byte[] metadata) throws IOException {
        context.retained().close();
        for (String name : disk.list(directory)) {
            if (name.endsWith(".wal") || name.endsWith(".wal.broken")) {
                throw new WalException("cannot create a WAL in " + directory + ": it already holds " + name
                        + "; check --data-dir and --wal-dir");
            }
        }
        disk.createDirectories(directory);
        Path building = directory.resolve(FIRST_SEGMENT_UNFINISHED);
        disk.delete(building);
        SegmentName name = new SegmentName(0, 0);
        DiskFile file = disk.create(building);
        try {
            lock(file, name);
            file.allocate(context.segmentBytes());
            RunningCrc crc = new RunningCrc();
            SegmentWriter writer = new SegmentWriter(file, 0, 0, context.segmentBytes(), crc);
            writer.crc();
            writer.metadata(metadata);
            writer.mark(SnapshotMark.NONE);
            writer.flush();
            writer.sync();
            disk.rename(building, name.in(directory));
            disk.syncDirectory(directory);
            disk.syncDirectory(parent());
            LogContent content = new LogContent(metadata, HardState.EMPTY, List.of());
            LogEnd end = new LogEnd(SnapshotMark.NONE, 0);
            return new SegmentedLog(
                    context,
                    directory,
                    List.of(new OpenSegment(name, file)),
                    new SegmentFiles(disk, directory),
                    writer,
                    content,
                    end);
        } catch (IOException | RuntimeException | LinkageError e) {
            file.close();
            throw e;
        }
    }

    /** Opens the log with all its entries on the heap. */
    SegmentedLog open(SnapshotMark from) throws IOException {
        return open(from, Long.MAX_VALUE);
    }

    /**
     * Goes on with the log that was left open, or opens; where the newest record is torn, cuts it off and opens once more.
     *
     * @param heapBytesMax see {@link ReplayedEntries}
     */
    SegmentedLog open(SnapshotMark from, long heapBytesMax) throws IOException {
        SegmentedLog left = context.retained().take(directory, from);
        if (left != null) {
            return left;
        }
        try {
            return openWhole(from, heapBytesMax);
        } catch (TornRecordException torn) {
            TornTail.cutOff(disk, directory, torn);
            return openWhole(from, heapBytesMax);
        }
    }

    private SegmentedLog openWhole(SnapshotMark from, long heapBytesMax) throws IOException {
        List<OpenSegment> segments = new ArrayList<>();
        try {
            for (SegmentName name : SegmentName.from(disk, directory, from.index())) {
                DiskFile file = disk.open(name.in(directory));
                segments.add(new OpenSegment(name, file));
                lock(file, name);
            }
            LogScan scan = new LogScan(directory);
            SegmentFiles files = new SegmentFiles(disk, directory);
            Replay replay = new Replay(directory, from, new ReplayedEntries(files, heapBytesMax));
            long end = scan.run(segments, replay);
            LogContent content = replay.content();
            DiskFile tail = segments.get(segments.size() - 1).file();
            // Nothing tells whether the process before ended by a failed sync; only the newest segment can have
            // suffered by it.
            LostWrites.writeAgain(tail, end);
            clearBehind(tail, end);
            SegmentWriter writer = new SegmentWriter(tail, end, end, context.segmentBytes(), scan.crc());
            return new SegmentedLog(context, directory, segments, files, writer, content, replay.end());
        } catch (IOException | RuntimeException | LinkageError e) {
            for (OpenSegment segment : segments) {
                segment.file().close();
            }
            throw e;
        }
    }

    /**
     * Leaves nothing but zeros behind the last record, durably: sectors of a save that was torn at its very start would
     * otherwise show up behind the records that overwrite it in part.
     */
    private void clearBehind(DiskFile tail, long end) throws IOException {
        tail.truncate(end);
        tail.allocate(context.segmentBytes());
        tail.sync();
    }

    List<SnapshotMark> marks() throws IOException {
        List<OpenSegment> segments = new ArrayList<>();
        try {
            for (SegmentName name : SegmentName.list(disk, directory)) {
                segments.add(new OpenSegment(name, disk.openReadOnly(name.in(directory))));
            }
            MarkCollector marks = new MarkCollector();
            try {
                new LogScan(directory).run(segments, marks);
            } catch (TornRecordException torn) {
                LOG.debug("read the snapshot records up to a torn record", torn);
            } catch (DamagedLogException damage) {
                return DamagedLog.marks(directory, segments, damage);
            }
            return marks.committed();
        } finally {
            for (OpenSegment segment : segments) {
                segment.file().close();
            }
        }
    }

    /** A segment begins with the running checksum and with the hard state, so each can be read without those before it. */
    Optional<SnapshotMark> newestMark() throws IOException {
        Optional<SnapshotMark> left = context.retained().newestMark(directory);
        return left.isPresent() ? left : newestRead();
    }

    private Optional<SnapshotMark> newestRead() throws IOException {
        List<SegmentName> names = SegmentName.list(disk, directory);
        MarkCollector marks = new MarkCollector();
        for (int i = names.size() - 1; i >= 0; i--) {
            try (DiskFile file = disk.openReadOnly(names.get(i).in(directory))) {
                new LogScan(directory).run(List.of(new OpenSegment(names.get(i), file)), marks);
            } catch (TornRecordException torn) {
                if (i < names.size() - 1) {
                    return newest(marks()); // only the newest segment can be torn by a crash
                }
            } catch (DamagedLogException damage) {
                return newest(marks());
            }
            Optional<SnapshotMark> newest = newest(marks.committed());
            if (newest.isPresent()) {
                return newest;
            }
        }
        return Optional.empty();
    }

    private static Optional<SnapshotMark> newest(List<SnapshotMark> marks) {
        return marks.stream().max((a, b) -> Long.compareUnsigned(a.index(), b.index()));
    }

    private void lock(DiskFile file, SegmentName name) throws IOException {
        if (!file.tryLock()) {
            throw new WalException(name.in(directory) + ": in use by another process; stop that process first");
        }
    }

    private Path parent() {
        Path parent = directory.getParent();
        return parent == null ? directory : parent;
    }
}
