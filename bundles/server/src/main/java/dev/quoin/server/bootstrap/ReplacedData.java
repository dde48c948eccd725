package dev.quoin.server.bootstrap;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the data that another member's database is about to replace, in a directory with the layout of {@code member}. That data may have
 * writes which the other member lacks, and no comparison can rule this out for a store that is damaged, compacted or in memory.
 *
 * <p>The files are hard links, so they need no more space than they have now. Only the last segment of the WAL is copied, because the member
 * goes on writing to it.
 */
final class ReplacedData {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedData.class);
    private static final int BUFFER_BYTES = 1 << 20;

    private final DataDirectory directory;
    private final Disk disk;

    ReplacedData(DataDirectory directory, Disk disk) {
        this.directory = directory;
        this.disk = disk;
    }

    /** Keeps the data once for the database of an index, however often its installation is interrupted. */
    void keep(long fetchedIndex) throws IOException {
        Path kept = directory.root().resolve(DataLayout.BEFORE_REBUILD + fetchedIndex);
        if (disk.exists(kept)) {
            return;
        }
        Path unfinished = directory.root().resolve(DataLayout.BEFORE_REBUILD + "tmp");
        disk.delete(unfinished);
        keepStore(unfinished.resolve(DataLayout.SNAP));
        keepLog(unfinished.resolve(DataLayout.WAL));
        disk.syncDirectory(unfinished);
        disk.rename(unfinished, kept);
        disk.syncDirectory(directory.root());
        LOG.atWarn()
                .addKeyValue("path", kept)
                .log("kept the data that the rebuild replaces; delete it when you no longer need it");
    }

    private void keepStore(Path target) throws IOException {
        disk.createDirectories(target);
        for (String name : disk.list(directory.snap())) {
            if (name.equals(DataLayout.BACKEND)
                    || name.matches(DataLayout.CHECKPOINT_PATTERN)
                    || name.endsWith(".snap")) {
                linkAll(directory.snap().resolve(name), target.resolve(name));
            }
        }
        disk.syncDirectory(target);
    }

    private void linkAll(Path source, Path target) throws IOException {
        if (!isDirectory(source)) {
            disk.link(source, target);
            return;
        }
        disk.createDirectories(target);
        for (String name : disk.list(source)) {
            linkAll(source.resolve(name), target.resolve(name));
        }
        disk.syncDirectory(target);
    }

    /** {@link Disk} tells an existing empty directory from a file only in this way. */
    private boolean isDirectory(Path existing) throws IOException {
        try {
            disk.createDirectories(existing);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private void keepLog(Path target) throws IOException {
        disk.createDirectories(target);
        List<String> segments = disk.list(directory.wal()).stream()
                .filter(name -> name.endsWith(".wal"))
                .toList();
        for (String name : segments) {
            if (name.equals(segments.get(segments.size() - 1))) {
                copy(directory.wal().resolve(name), target.resolve(name));
            } else {
                disk.link(directory.wal().resolve(name), target.resolve(name));
            }
        }
        disk.syncDirectory(target);
    }

    /** Leaves holes for the zeros, of which a new segment mostly consists. */
    private void copy(Path source, Path target) throws IOException {
        try (DiskFile from = disk.openReadOnly(source);
                DiskFile to = disk.create(target)) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            ByteBuffer zeros = ByteBuffer.allocate(BUFFER_BYTES);
            to.allocate(from.size());
            for (long at = 0; from.read(buffer.clear(), at) > 0; at += buffer.limit()) {
                if (!buffer.flip().equals(zeros.limit(buffer.limit()))) {
                    to.write(buffer, at);
                }
            }
            to.sync();
        }
    }
}
