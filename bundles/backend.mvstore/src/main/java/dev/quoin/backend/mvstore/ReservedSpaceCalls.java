package dev.quoin.backend.mvstore;

import dev.quoin.api.env.Disk;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses the member's reserved space when the file has to grow on a full disk. */
final class ReservedSpaceCalls extends DiskCalls {

    private final Path directory;
    private final Supplier<@Nullable Disk> disk;

    ReservedSpaceCalls(Path directory, Supplier<@Nullable Disk> disk) {
        this.directory = directory;
        this.disk = disk;
    }

    @Override
    long usableBytes(File file) {
        Disk reserving = disk.get();
        try {
            return reserving == null ? super.usableBytes(file) : reserving.usableBytes(directory);
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    @Override
    void write(RandomAccessFile file, long position, byte[] bytes, int offset, int length) throws IOException {
        Disk reserving = disk.get();
        if (reserving == null) {
            super.write(file, position, bytes, offset, length);
        } else {
            reserving.withReservedSpace(directory, length, () -> super.write(file, position, bytes, offset, length));
        }
    }
}
