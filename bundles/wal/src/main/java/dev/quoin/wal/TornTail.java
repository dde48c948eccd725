package dev.quoin.wal;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts off a torn last record. The segment is first copied to {@code .broken}, if the disk can spare that: a full disk tears
 * records, and the member must start on it.
 */
final class TornTail {

    private static final Logger LOG = LoggerFactory.getLogger(TornTail.class);

    /** The free space that a copy leaves. */
    private static final long SPARE_BYTES = 256L << 20;

    private static final int COPY_BYTES = 1 << 20;

    private TornTail() {}

    static void cutOff(Disk disk, Path directory, TornRecordException torn) throws IOException {
        Path file = torn.file();
        try (DiskFile segment = disk.open(file)) {
            Path kept = directory.resolve(file.getFileName() + ".broken");
            disk.delete(kept);
            if (disk.usableBytes(directory) - segment.size() >= SPARE_BYTES) {
                LOG.warn("{}; truncating it and keeping the original file as .broken", torn.getMessage());
                copy(disk, segment, kept);
            } else {
                LOG.warn("{}; truncating it without a copy, because the disk is nearly full", torn.getMessage());
            }
            disk.syncDirectory(directory);
            segment.truncate(torn.offset());
            segment.sync();
        }
    }

    private static void copy(Disk disk, DiskFile segment, Path target) throws IOException {
        try (DiskFile copy = disk.create(target)) {
            ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
            long position = 0;
            while (segment.read(buffer.clear(), position) >= 0) {
                buffer.flip();
                long length = buffer.remaining();
                copy.write(buffer, position);
                position += length;
            }
            copy.sync();
        }
    }
}
