package dev.quoin.shell;

import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DigestChannel;
import dev.quoin.common.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A snapshot file as etcdctl saves it: the database, then the SHA-256 of it. It has its name only when it is whole. */
final class SnapshotWriter {
    private SnapshotWriter() {}

    /** Returns the file's size. */
    static long write(DatabaseImage image, Path file) throws IOException {
        AtomicFile.write(file, file.resolveSibling(file.getFileName() + ".part"), channel -> {
            var digested = new DigestChannel(channel);
            image.writeTo(digested, written -> {});
            digested.finish();
        });
        return Files.size(file);
    }
}
