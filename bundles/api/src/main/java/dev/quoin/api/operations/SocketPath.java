package dev.quoin.api.operations;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * A path by which this process can bind or connect to a Unix socket in any directory. The address of a socket holds only
 * about 100 bytes. For a longer path the directory is opened and named by {@code /proc/self/fd/N}; on a system without that,
 * by a temporary symbolic link. The path is valid until it is closed.
 */
public final class SocketPath implements Closeable {
    /** Within the limits of Linux, macOS and the BSDs. */
    private static final int BYTES_MAX = 100;

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final int ATTEMPTS_MAX = 10;

    private final Path path;
    private final Closeable resource;

    private SocketPath(Path path, Closeable resource) {
        this.path = path;
        this.resource = resource;
    }

    /**
     * Opens a usable path to a socket in an existing directory. The socket need not exist yet. The caller must close
     * the result.
     *
     * @throws IOException if the path is too long and a shorter one cannot be created
     */
    public static SocketPath open(Path directory, String name) throws IOException {
        Path socket = directory.resolve(name);
        if (fits(socket)) {
            return new SocketPath(socket, () -> {});
        }
        return DESCRIPTORS.isAbsolute() && Files.isDirectory(DESCRIPTORS)
                ? byDescriptor(directory, name)
                : byLink(directory, name);
    }

    static boolean fits(Path socket) {
        return socket.toString().getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX;
    }

    /** Java does not tell a channel's descriptor. It is the one that is new, unless another thread opened the directory too. */
    private static SocketPath byDescriptor(Path directory, String name) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Set<Path> before = descriptorsOf(directory);
            FileChannel channel = FileChannel.open(directory);
            try {
                Set<Path> added = descriptorsOf(directory);
                boolean noneClosed = added.containsAll(before);
                added.removeAll(before);
                if (noneClosed && added.size() == 1) {
                    return new SocketPath(added.iterator().next().resolve(name), channel);
                }
            } catch (IOException e) {
                channel.close();
                throw e;
            }
            channel.close();
        }
        throw new IOException("cannot find " + directory + " in " + DESCRIPTORS + "; use a shorter path");
    }

    private static Set<Path> descriptorsOf(Path directory) throws IOException {
        Path real = directory.toRealPath();
        Set<Path> found = new HashSet<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(DESCRIPTORS, each -> leadsTo(each, real))) {
            all.forEach(found::add);
        }
        return found;
    }

    private static boolean leadsTo(Path descriptor, Path real) {
        try {
            return Files.readSymbolicLink(descriptor).equals(real);
        } catch (IOException e) {
            // Closed since it was listed.
            return false;
        }
    }

    static SocketPath byLink(Path directory, String name) throws IOException {
        Path temporary = Path.of("/tmp");
        // On Windows this is no absolute path, and creating a symbolic link needs a privilege.
        if (!temporary.isAbsolute()) {
            throw new IOException(
                    directory.resolve(name) + " is longer than " + BYTES_MAX + " bytes; use a shorter path");
        }
        Path own = Files.createTempDirectory(temporary, "quoin-");
        own.toFile().deleteOnExit();
        Path link = Files.createSymbolicLink(own.resolve("d"), directory.toAbsolutePath());
        link.toFile().deleteOnExit();
        return new SocketPath(link.resolve(name), () -> {
            Files.deleteIfExists(link);
            Files.deleteIfExists(own);
        });
    }

    /** Returns the path to pass to {@link java.net.UnixDomainSocketAddress#of(Path)}. */
    public Path path() {
        return path;
    }

    /** Releases the directory handle or temporary link, if there is one. The socket itself is not deleted. */
    @Override
    public void close() throws IOException {
        resource.close();
    }
}
