package dev.quoin.archiver.replay;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A private directory for a replay. It is deleted when it is closed, and when the process is terminated.
 *
 * <p>Its name is {@code .quoin-archive-*}, and only {@code kill -9} leaves it behind.
 */
public final class Scratch implements AutoCloseable {

    private final Path directory;
    private final Thread atExit = new Thread(this::deleteAtExit, "scratch");

    public Scratch(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, ".quoin-archive-");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Path resolve(String name) {
        return directory.resolve(name);
    }

    /** Deletes all that is in it. */
    void clear() throws IOException {
        MoreFiles.deleteDirectoryContents(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    private void deleteAtExit() {
        try {
            // Under another name the replay can create no more files in it.
            MoreFiles.deleteRecursively(
                    Files.move(directory, Path.of(directory + ".deleted")), RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            System.err.println("failed to delete " + directory + ": " + FailureText.of(e, directory));
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException ending) {
            return;
        }
        MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}
