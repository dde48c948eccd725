package dev.quoin.backend.xodus;

import dev.quoin.api.env.Disk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses the member's reserved space on a full disk. Xodus only appends, so each batch needs new blocks. */
final class ReservedSpaceWriter extends LogFileWriter {

    private final Path directory;
    private final Supplier<@Nullable Disk> disk;

    ReservedSpaceWriter(LogFileReader reader, Supplier<@Nullable Disk> disk) {
        super(reader);
        this.directory = reader.getDir().toPath();
        this.disk = disk;
    }

    @Override
    void writeTo(RandomAccessFile open, byte[] bytes, int offset, int length) throws IOException {
        Disk reserving = disk.get();
        if (reserving == null) {
            super.writeTo(open, bytes, offset, length);
            return;
        }
        long position = open.getFilePointer();
        reserving.withReservedSpace(directory, length, () -> {
            open.seek(position);
            super.writeTo(open, bytes, offset, length);
        });
    }
}
