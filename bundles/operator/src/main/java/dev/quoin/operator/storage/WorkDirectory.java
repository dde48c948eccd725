package dev.quoin.operator.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A private directory for snapshots in transit. Its first use removes what a killed operator left in it. */
public final class WorkDirectory {
    private final Path directory;
    private boolean created;

    public WorkDirectory(Path directory) {
        this.directory = directory;
    }

    /** A new empty file, which the caller deletes. */
    public synchronized Path newFile() throws IOException {
        if (!created || !Files.isDirectory(directory)) {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                    for (Path file : files) {
                        Files.delete(file);
                    }
                }
                Files.delete(directory);
            }
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            created = true;
        }
        return Files.createTempFile(directory, null, null);
    }
}
