package dev.quoin.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/** What a POSIX system knows from a file's inode. Java on Windows reports none of it. */
public final class FileIdentity {
    private FileIdentity() {}

    /** Returns a value that changes when another file takes this one's name: its inode, or else its creation time. */
    public static Object of(BasicFileAttributes attributes) {
        return Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime());
    }

    /** Whether the file has other hard links, such as a user's backup. True if the file system cannot tell. */
    public static boolean mayHaveOtherNames(Path file) throws IOException {
        return !hasInodes(file)
                || !Integer.valueOf(1).equals(Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS));
    }

    /** Whether {@link #device} can be called for this path. */
    public static boolean hasInodes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /** Returns a value that is equal for all files of one file system. */
    public static Object device(Path existing) throws IOException {
        return Files.getAttribute(existing, "unix:dev");
    }
}
