package dev.quoin.api.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the admin socket of a data directory.
 *
 * <p>A member listens at {@link #NAME} in that directory. An earlier version put a symbolic link there, to a socket in the
 * temporary directory named {@code <pid>-<id of the data directory>.sock}. Such a link is followed only if it was made for this
 * directory, and its target belongs to the link's owner.
 */
public final class AdminSocketLink {
    /** The socket's name in the data directory. */
    public static final String NAME = "quoin.sock";

    private static final int LONG_PATHS_MAX = 64;

    /** By the identity of the directory, the least recently used first. */
    private static final Map<String, SocketPath> LONG_PATHS = new LinkedHashMap<>(16, 0.75f, true);

    private AdminSocketLink() {}

    /** Returns the file name that the target of a link must have, for this process and an existing data directory. */
    public static String socketName(Path dataDirectory) throws IOException {
        return ProcessHandle.current().pid() + suffix(dataDirectory);
    }

    /**
     * Returns the path at which to connect to the admin socket. The socket may no longer exist. The result is empty if
     * the directory has a symbolic link that must not be followed.
     *
     * <p>If the real path is too long for a socket address, the result is the path of a {@link SocketPath}, which is
     * valid only in this process. This class keeps such paths valid for the 64 most recently used directories.
     *
     * @throws IOException if the directory or the link cannot be read
     */
    public static Optional<Path> resolve(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(NAME);
        if (Files.isSymbolicLink(file)) {
            return follow(file, dataDirectory);
        }
        return Optional.of(SocketPath.fits(file) || !Files.exists(file) ? file : shortened(dataDirectory));
    }

    private static Path shortened(Path dataDirectory) throws IOException {
        String identity = identity(dataDirectory);
        synchronized (LONG_PATHS) {
            SocketPath known = LONG_PATHS.get(identity);
            if (known == null) {
                known = SocketPath.open(dataDirectory, NAME);
                LONG_PATHS.put(identity, known);
            }
            if (LONG_PATHS.size() > LONG_PATHS_MAX) {
                Iterator<SocketPath> all = LONG_PATHS.values().iterator();
                SocketPath eldest = all.next();
                all.remove();
                eldest.close();
            }
            return known.path();
        }
    }

    private static Optional<Path> follow(Path link, Path dataDirectory) throws IOException {
        Path socket = Files.readSymbolicLink(link);
        String name = String.valueOf(socket.getFileName());
        if (!name.endsWith(suffix(dataDirectory))) {
            return Optional.empty();
        }
        // A member with its own /tmp, as under systemd's PrivateTmp, is reached through its root directory.
        Path throughRoot = Path.of("/proc", name.substring(0, name.indexOf('-')), "root", socket.toString());
        Path target = !Files.exists(socket) && Files.exists(throughRoot) ? throughRoot : socket;
        // Once the temporary directory has been emptied, any user can create the link's target.
        UserPrincipal member = Files.getOwner(link, LinkOption.NOFOLLOW_LINKS);
        boolean foreign = isForeign(target, member) || isForeign(target.resolveSibling("."), member);
        return foreign ? Optional.empty() : Optional.of(target);
    }

    private static boolean isForeign(Path file, UserPrincipal member) throws IOException {
        try {
            return !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(member);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static String suffix(Path dataDirectory) throws IOException {
        return "-" + Integer.toHexString(identity(dataDirectory).hashCode()) + ".sock";
    }

    /** Device and inode stay the same under every path and mount of a directory. */
    private static String identity(Path dataDirectory) throws IOException {
        Object key =
                Files.readAttributes(dataDirectory, BasicFileAttributes.class).fileKey();
        return Objects.toString(key, dataDirectory.toRealPath().toString());
    }
}
