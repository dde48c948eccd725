package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The framework's cache: a directory of this process alone, since two frameworks on one cache destroy each other's. It is
 * removed at exit; one that a killed process left behind is removed by the next start, which knows it by its lock being
 * free.
 */
public final class CacheDirectory implements AutoCloseable {
    private static final String PREFIX = "quoin-cache-";
    private static final String LOCK = "lock";
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private final Path directory;
    private final FileChannel lockFile;

    private CacheDirectory(Path directory, FileChannel lockFile) {
        this.directory = directory;
        this.lockFile = lockFile;
    }

    /**
     * Makes one in the first of the parents that can be written.
     *
     * @param executable whether to prefer a parent from which native libraries can be loaded, that is, without {@code noexec}
     */
    public static CacheDirectory createInFirst(List<Path> parents, boolean executable) throws Refusal {
        List<String> failures = new ArrayList<>();
        for (Path parent : parents) {
            try {
                if (!Files.exists(parent)) {
                    Files.createDirectories(parent, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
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
        return Files.isExecutable(
                Files.createFile(libraries().resolve("probe"), PosixFilePermissions.asFileAttribute(OWNER_ONLY)));
    }

    /** Makes one below {@code parent}, after having removed those without an owner. */
    public static CacheDirectory create(Path parent) throws IOException {
        removeLeftBehind(parent);
        Path directory = Files.createTempDirectory(parent, PREFIX);
        FileChannel lockFile =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        lockFile.lock();
        return new CacheDirectory(directory, lockFile);
    }

    /** Below here the framework may do what it likes. */
    public File framework() {
        return directory.resolve("framework").toFile();
    }

    /** Below here Config Admin keeps its files. */
    public File configurations() {
        return directory.resolve("config").toFile();
    }

    /** Below here native libraries may be put. */
    public Path libraries() throws IOException {
        return Files.createDirectories(directory.resolve("native"));
    }

    private static void removeLeftBehind(Path parent) throws IOException {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path sibling : siblings) {
                removeIfLeftBehind(sibling);
            }
        }
    }

    private static void removeIfLeftBehind(Path sibling) {
        // Opened without CREATE: a directory that has no lock file yet is one that is being made.
        try (FileChannel channel = FileChannel.open(sibling.resolve(LOCK), StandardOpenOption.WRITE)) {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                remove(sibling);
            }
        } catch (IOException | OverlappingFileLockException e) {
            // Another user's, or one that this very process holds: not ours to remove.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        remove(directory);
        lockFile.close();
    }

    private static void remove(Path directory) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
