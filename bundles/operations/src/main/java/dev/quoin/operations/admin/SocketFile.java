package dev.quoin.operations.admin;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.api.operations.SocketPath;
import dev.quoin.os.FileIdentity;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import dev.quoin.os.UnixSockets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, identifies and deletes the admin socket's file in the data directory. Not thread-safe. */
final class SocketFile {
    private static final Logger LOG = LoggerFactory.getLogger(SocketFile.class);
    private static final String STAGING_PREFIX = ".quoin-sock-";
    private static final Duration STAGING_AGE_MAX = Duration.ofMinutes(1);

    /** Starts to listen at a path. */
    interface Binder {
        void bind(Path path) throws IOException;
    }

    private final Path directory;
    private final Path path;

    /** The identity of the socket that this object created. */
    private @Nullable Object created;

    SocketFile(Path directory) {
        this.directory = directory;
        this.path = directory.resolve(AdminSocketAddress.NAME);
    }

    Path path() {
        return path;
    }

    /** Whether the file is still the one that {@link #create} made. */
    boolean isOurs() {
        try {
            return created != null && created.equals(key(path));
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a process listens on the socket. A link in its place is not followed. Throws if that cannot be determined. */
    boolean isInUse() throws IOException {
        if (Files.isSymbolicLink(path) || !Files.exists(path) || Files.isRegularFile(path)) {
            return false;
        }
        try (SocketPath socket = SocketPath.open(directory, AdminSocketAddress.NAME)) {
            return answers(socket.path());
        }
    }

    private static boolean answers(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A blocking connect would wait for a process that is suspended.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return true;
        } catch (ConnectException e) {
            // Left behind by a process that has ended.
            return false;
        }
    }

    /**
     * Binds in a directory that only this user can enter, sets the mode, and renames the socket into place. So it is never
     * open to others, whatever the umask, and a link in its place is replaced without being followed.
     */
    void create(Binder binder) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
        }
        if (!UnixSockets.followUmask()) {
            bindInPlace(binder);
            return;
        }
        removeOldStaging();
        Path staging = Files.createTempDirectory(directory, STAGING_PREFIX, FileModes.ownerOnlyDirectory(directory));
        Path staged = staged(staging);
        try (SocketPath socket = SocketPath.open(staging, String.valueOf(staged.getFileName()))) {
            binder.bind(socket.path());
            FileModes.set(staged, "rw-------");
            Object key = key(staged);
            FileOperations.rename(staged, path);
            created = key;
        } finally {
            removeStaging(staging);
        }
    }

    /** The socket admits those who may write to the data directory, and so could add a bundle there anyway. */
    private void bindInPlace(Binder binder) throws IOException {
        FileOperations.delete(path);
        try (SocketPath socket = SocketPath.open(directory, AdminSocketAddress.NAME)) {
            binder.bind(socket.path());
        }
        created = key(path);
    }

    /** The name is unique because Netty deletes the bound path on close, when that path may refer to another file. */
    private static Path staged(Path staging) {
        return staging.resolve(String.valueOf(staging.getFileName()).substring(STAGING_PREFIX.length()) + ".sock");
    }

    /** Removes the staging directories of processes that were killed in {@link #create}. */
    private void removeOldStaging() {
        Instant limit = Instant.now().minus(STAGING_AGE_MAX);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, STAGING_PREFIX + "*")) {
            for (Path staging : all) {
                if (Files.isDirectory(staging, LinkOption.NOFOLLOW_LINKS)
                        && Files.getLastModifiedTime(staging).toInstant().isBefore(limit)) {
                    removeStaging(staging);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot clean up in {}", directory, e);
        }
    }

    private static void removeStaging(Path staging) throws IOException {
        Files.deleteIfExists(staged(staging));
        Files.deleteIfExists(staging);
    }

    /**
     * Deletes the file if it is ours. Call it while the socket still listens, so that no process replaces it meanwhile.
     */
    void delete() {
        try {
            if (isOurs()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            LOG.debug("cannot delete {}", path, e);
        }
        created = null;
    }

    private static Object key(Path file) throws IOException {
        return FileIdentity.of(Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
    }
}
