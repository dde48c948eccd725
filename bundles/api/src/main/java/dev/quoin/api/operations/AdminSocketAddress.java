package dev.quoin.api.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Finds the address of the admin socket of a data directory, however long the directory's path is. */
public final class AdminSocketAddress {
    /** The socket's name in the data directory. */
    public static final String NAME = "quoin.sock";

    private static final int LONG_PATHS_MAX = 64;

    /** By the identity of the directory, the least recently used first. */
    private static final Map<String, SocketPath> LONG_PATHS = new LinkedHashMap<>(16, 0.75f, true);

    private AdminSocketAddress() {}

    /**
     * Returns the path at which to connect to the admin socket. The socket may no longer exist.
     *
     * <p>If the real path is too long for a socket address, the result is the path of a {@link SocketPath}, which is
     * valid only in this process. This class keeps such paths valid for the 64 most recently used directories.
     *
     * @throws IOException if the directory cannot be read
     */
    public static Path resolve(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(NAME);
        return SocketPath.fits(file) || !Files.exists(file) ? file : shortened(dataDirectory);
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

    /** Device and inode stay the same under every path and mount of a directory. */
    private static String identity(Path dataDirectory) throws IOException {
        Object key =
                Files.readAttributes(dataDirectory, BasicFileAttributes.class).fileKey();
        return Objects.toString(key, dataDirectory.toRealPath().toString());
    }
}
