package dev.quoin.api.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;

/**
 * The symbolic link in a data directory that leads to the member's admin socket.
 *
 * <p>The socket itself is elsewhere, because its path is limited to about 100 bytes and tools that copy directories refuse
 * sockets. It is named {@code <pid>-<id of the data directory>.sock}, so that the link in a copy of the directory does not
 * lead to the original's member.
 */
public final class AdminSocketLink {
    /** The link's name in the data directory. */
    public static final String NAME = "quoin.sock";

    private AdminSocketLink() {}

    /** The file name of this process's socket for an existing data directory. */
    public static String socketName(Path dataDirectory) throws IOException {
        return ProcessHandle.current().pid() + suffix(dataDirectory);
    }

    /** The socket to connect to, which may be gone. Empty if the link belongs to another directory. */
    public static Optional<Path> resolve(Path dataDirectory) throws IOException {
        Path link = dataDirectory.resolve(NAME);
        if (!Files.isSymbolicLink(link)) {
            // Older versions listen at this path.
            return Optional.of(link);
        }
        Path socket = Files.readSymbolicLink(link);
        String name = String.valueOf(socket.getFileName());
        if (!name.endsWith(suffix(dataDirectory))) {
            return Optional.empty();
        }
        // A member with its own /tmp, as under systemd's PrivateTmp, is reached through its root directory.
        Path throughRoot = Path.of("/proc", name.substring(0, name.indexOf('-')), "root", socket.toString());
        return Optional.of(!Files.exists(socket) && Files.exists(throughRoot) ? throughRoot : socket);
    }

    /** Device and inode stay the same under every path and mount of a directory. */
    private static String suffix(Path dataDirectory) throws IOException {
        Object key =
                Files.readAttributes(dataDirectory, BasicFileAttributes.class).fileKey();
        String identity = Objects.toString(key, dataDirectory.toRealPath().toString());
        return "-" + Integer.toHexString(identity.hashCode()) + ".sock";
    }
}
