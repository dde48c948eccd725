package dev.quoin.os;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Syncs, renames, links and deletes files on every operating system.
 *
 * <p>Windows has three rules that callers must keep. A file that is open cannot be replaced. A directory cannot be
 * renamed while a file in it is open. A file that is open through {@code java.io} or {@code ZipFile}, rather than through
 * a {@link FileChannel}, can be neither renamed nor deleted.
 */
public final class FileOperations {
    private FileOperations() {}

    /** Makes the content of a closed file durable. */
    public static void syncFile(Path file) throws IOException {
        if (Platform.WINDOWS) {
            WindowsFiles.sync(file);
        } else {
            syncReadOnly(file);
        }
    }

    /** Makes the entries of a directory durable. It does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        if (!Platform.WINDOWS) {
            syncReadOnly(directory);
        }
    }

    private static void syncReadOnly(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Renames atomically. A file replaces an existing file, and a directory replaces an empty directory. */
    public static void rename(Path from, Path to) throws IOException {
        if (Platform.WINDOWS) {
            WindowsFiles.rename(from, to);
        } else {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Deletes a file or an empty directory, and returns whether it existed. */
    public static boolean delete(Path path) throws IOException {
        return Platform.WINDOWS ? WindowsFiles.delete(path) : Files.deleteIfExists(path);
    }

    /**
     * Gives a file a second name. Either name can be deleted while the file is open under the other.
     *
     * @throws UnsupportedOperationException if the system cannot promise that, so that the caller must copy the file
     */
    public static void link(Path file, Path second) throws IOException {
        if (Platform.WINDOWS) {
            throw new UnsupportedOperationException("Windows may refuse to delete any name of an open file");
        }
        Files.createLink(second, file);
    }

    /** Opens a file for appending. The file can be renamed between two writes, and no interrupt closes the stream. */
    public static OutputStream append(Path file) throws IOException {
        return Platform.WINDOWS ? WindowsFiles.append(file) : new FileOutputStream(file.toFile(), true);
    }
}
