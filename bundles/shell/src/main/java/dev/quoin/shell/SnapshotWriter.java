package dev.quoin.shell;

import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DigestChannel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A snapshot file as etcdctl saves it: the database, then the SHA-256 of it. It has its name only when it is whole. */
final class SnapshotWriter {
    private SnapshotWriter() {}

    /** Returns the file's size. */
    static long write(DatabaseImage image, Path file) throws IOException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        long size;
        try (FileChannel channel = FileChannel.open(
                part, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            var digested = new DigestChannel(channel);
            image.writeTo(digested, written -> {});
            digested.finish();
            channel.force(true);
            size = channel.size();
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return size;
    }
}
