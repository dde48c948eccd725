package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.os.FileLocking;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The framework's cache directory, private to this process, since two frameworks on one cache corrupt it. It is deleted
 * at exit. One left by a killed process is recognized by its free lock, and deleted by the next start. The parent may
 * be shared: another user's directories are never opened or deleted.
 *
 * <p>Each start has a new cache, so it always runs what {@code features/} and {@code system/} hold.
 */
public final class CacheDirectory implements AutoCloseable {
    private static final String PREFIX = "quoin-cache-";
    private static final String LOCK = "lock";

    /** The names of this process's directories. Opening and closing a lock file again would release its lock. */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel lockFile;

    private CacheDirectory(Path directory, FileChannel lockFile) {
        this.directory = directory;
        this.lockFile = lockFile;
    }

    /**
     * Creates a cache in the first writable parent.
     *
     * @param executable whether to prefer a parent from which native libraries can be loaded, that is, without
     *     {@code noexec}
     */
    public static CacheDirectory createInFirst(List<Path> parents, boolean executable) throws Refusal {
        List<String> failures = new ArrayList<>();
        for (Path parent : parents) {
            try {
                if (!Files.exists(parent)) {
                    Files.createDirectories(parent, FileModes.ownerOnlyDirectory(parent));
                }
                CacheDirectory cache = create(parent);
                if (!executable || cache.allowsExecution()) {
                    return cache;
                }
                cache.close();
            } catch (IOException e) {
                failures.add(parent + ": "
                        + (e instanceof FileSystemException f && f.getReason() != null
                                ? f.getReason()
                                : "permission denied"));
            }
        }
        if (executable) {
            return createInFirst(parents, false);
        }
        throw new Refusal(
                Refusal.Form.FATAL,
                "cannot create a temporary directory " + failures + "; set TMPDIR to a writable one");
    }

    private boolean allowsExecution() throws IOException {
        return Files.isExecutable(Files.createFile(libraries().resolve("probe"), FileModes.of(directory, "rwx------")));
    }

    /** Creates a cache in {@code parent}, and deletes those that this user's killed processes left there. */
    public static CacheDirectory create(Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, PREFIX);
        OPEN.add(directory.getFileName());
        // The file is renamed only once it is locked, or another start could mistake the directory for abandoned.
        Path unlocked = directory.resolve(LOCK + ".new");
        FileChannel lockFile = FileChannel.open(unlocked, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        if (FileLocking.tryLock(lockFile) == null) {
            lockFile.close();
            throw new IOException("another process has locked " + unlocked);
        }
        FileOperations.rename(unlocked, directory.resolve(LOCK));
        removeLeftBehind(parent, Files.getOwner(directory));
        return new CacheDirectory(directory, lockFile);
    }

    /** The framework's storage directory. */
    public File framework() {
        return directory.resolve("framework").toFile();
    }

    /** The directory for extracted native libraries. */
    public Path libraries() throws IOException {
        return Files.createDirectories(directory.resolve("native"));
    }

    private static void removeLeftBehind(Path parent, UserPrincipal user) {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path sibling : siblings) {
                if (!OPEN.contains(sibling.getFileName()) && isCacheOf(user, sibling)) {
                    removeIfUnlocked(sibling);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // A temporary directory may be writable and not readable. The start does not depend on cleaning up.
            return;
        }
    }

    /** Skips a directory without a lock file, which another process is still creating. */
    private static boolean isCacheOf(UserPrincipal user, Path sibling) {
        try {
            return Files.isDirectory(sibling, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(sibling, LinkOption.NOFOLLOW_LINKS).equals(user)
                    && Files.isRegularFile(sibling.resolve(LOCK), LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            return false;
        }
    }

    private static void removeIfUnlocked(Path sibling) {
        // With READ too, opening does not block even if the file has just been replaced by a named pipe.
        try (FileChannel channel = FileChannel.open(
                sibling.resolve(LOCK), StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (FileLocking.tryLock(channel) != null) {
                remove(sibling, channel);
            }
        } catch (IOException | OverlappingFileLockException e) {
            // Another start is removing it.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            remove(directory, lockFile);
        } finally {
            OPEN.remove(directory.getFileName());
        }
    }

    /**
     * The lock file is deleted last, so that a later start finishes a removal that failed. It is closed before the directory
     * is deleted, because on Windows a deleted file may keep its name while it is open.
     */
    private static void remove(Path directory, FileChannel lockFile) throws IOException {
        Path lock = directory.resolve(LOCK);
        try (lockFile;
                Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(lock) && !path.equals(directory)) {
                    FileOperations.delete(path);
                }
            }
            FileOperations.delete(lock);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        FileOperations.delete(directory);
    }
}
