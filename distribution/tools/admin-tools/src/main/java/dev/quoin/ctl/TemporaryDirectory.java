package dev.quoin.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directory for the commands' temporary files. */
public final class TemporaryDirectory {
    private TemporaryDirectory() {}

    /** Returns {@code TMPDIR}, which the JVM does not read by itself, or else the JVM's directory. */
    public static Path path() {
        String directory = System.getenv().getOrDefault("TMPDIR", "");
        return Path.of(directory.isEmpty() ? System.getProperty("java.io.tmpdir") : directory);
    }

    /** Returns the same for a command that cannot do without it. */
    public static Path require() throws IOException {
        Path directory = path();
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException("cannot create a temporary file in " + directory
                    + "; set TMPDIR to a writable directory with room for a copy of the data");
        }
        return directory;
    }
}
