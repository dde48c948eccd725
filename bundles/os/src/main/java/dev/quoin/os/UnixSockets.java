package dev.quoin.os;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The files of Unix sockets. On Windows such a file is a reparse point, which cannot be followed and has no mode. */
public final class UnixSockets {
    private UnixSockets() {}

    /**
     * Whether a new socket gets its permissions from the umask, so that a private one must be bound elsewhere and then
     * renamed. Otherwise it inherits them from its directory.
     */
    public static boolean followUmask() {
        return !Platform.WINDOWS;
    }

    /**
     * Checks that a socket's file exists and, where the file shows it, that this user may connect.
     *
     * @throws java.nio.file.NoSuchFileException if it does not exist
     * @throws java.nio.file.AccessDeniedException if this user may not connect
     */
    public static void checkAccess(Path socket) throws IOException {
        if (Platform.WINDOWS) {
            Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } else {
            socket.getFileSystem().provider().checkAccess(socket, AccessMode.WRITE);
        }
    }
}
