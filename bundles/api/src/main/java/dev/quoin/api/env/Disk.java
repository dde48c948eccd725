package dev.quoin.api.env;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The file system operations of a member. They block on disk I/O, and the caller closes each file that it opens.
 *
 * <p>A write is durable only after {@link DiskFile#sync()}. A new or renamed file also needs
 * {@link #syncDirectory(Path)} on its directory. Any thread may call these methods, but it must not be interrupted,
 * because on some platforms an interrupt during I/O closes the file.
 */
@ConsumerType
public interface Disk {

    /** Returns whether a file or directory of this name exists. */
    boolean exists(Path path);

    /** Returns the sorted names of a directory's entries, or an empty list if the directory does not exist. */
    List<String> list(Path directory) throws IOException;

    /** Makes the directory and its missing parents, readable by the owner only (mode 0700). */
    void createDirectories(Path directory) throws IOException;

    /** Creates a file that must not exist yet (mode 0600) and opens it for reading and writing. */
    DiskFile create(Path file) throws IOException;

    /** Opens a file that must exist, for reading and writing. */
    DiskFile open(Path file) throws IOException;

    /** Opens a file that must exist, for reading only. */
    DiskFile openReadOnly(Path file) throws IOException;

    /**
     * Renames a file or directory atomically, replacing the target. The change is durable after
     * {@link #syncDirectory(Path)}.
     */
    void rename(Path from, Path to) throws IOException;

    /**
     * Creates a hard link to a file at a path that must not exist yet. If the file system cannot link the file, it is
     * copied and the copy is synced. The new name is durable after {@link #syncDirectory(Path)}.
     */
    void link(Path file, Path second) throws IOException;

    /** Deletes a file, or a directory with its contents. Does nothing if the path does not exist. */
    void delete(Path path) throws IOException;

    /**
     * Deletes a large file, or a directory of such files, that is no longer read. The name is removed at once, but the
     * space is freed in pieces: a file system that trims freed blocks stalls all syncs while it does so.
     */
    default void discard(Path path) throws IOException {
        delete(path);
    }

    /** Makes creations, renames and deletions in a directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /**
     * Returns how many bytes can still be written to the file system that contains the path, including unused
     * {@link DiskFile#reserve reserved} space.
     */
    long usableBytes(Path path) throws IOException;

    /**
     * Runs a write to a file that was not opened through this disk, such as a storage engine's. If the write fails
     * because the file system is full, this releases {@link DiskFile#reserve reserved} space and repeats it, until no
     * such space is left. The calling thread may be interrupted.
     *
     * @param path the file or its directory
     * @param bytes the number of bytes that the write stores
     */
    default void withReservedSpace(Path path, long bytes, Write write) throws IOException {
        write.run();
    }

    /** A write that can be repeated after it has failed halfway. It must not include a sync, which cannot be repeated. */
    @FunctionalInterface
    interface Write {
        /** Writes all bytes, from the same position each time. */
        void run() throws IOException;
    }
}
