package dev.quoin.ctl.archive;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files that an archiver keeps outside its archive. Their names have its process ID. */
final class TemporaryFiles {

    private static final Pattern NAME = Pattern.compile("quoin-archive-(\\d{1,18})-\\d+\\.part");

    private TemporaryFiles() {}

    /** Only its owner can read it. The caller deletes it. */
    static Path create(Path directory) throws IOException {
        return Files.createTempFile(
                directory, "quoin-archive-" + ProcessHandle.current().pid() + "-", ".part");
    }

    /** Deletes what killed archivers have left, before this process creates a file. In a container they had its ID. */
    static void deleteLeftovers(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches() && !isAnotherProcess(Long.parseLong(name.group(1)))) {
                    // It fails for the file of another user.
                    var unused = file.toFile().delete();
                }
            }
        }
    }

    private static boolean isAnotherProcess(long id) {
        return id != ProcessHandle.current().pid() && ProcessHandle.of(id).isPresent();
    }
}
