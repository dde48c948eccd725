package dev.quoin.embedded.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A directory that is deleted with its content when it is closed. One that a killed JVM left behind is recognized by its free
 * lock, and deleted when the same user next creates one with that prefix.
 */
public final class TemporaryDirectory implements AutoCloseable {
    private static final String LOCK = "lock";

    /**
     * Marks this JVM's directories, whose locks would be released if their files were opened and closed again. The process id
     * alone is the same at each start of a container.
     */
    private static final String THIS_JVM = ProcessHandle.current().pid() + "-"
            + ProcessHandle.current()
                    .info()
                    .startInstant()
                    .map(Instant::toEpochMilli)
                    .orElse(0L) + "-";

    private final Path root;
    private final FileChannel lock;

    private TemporaryDirectory(Path root, FileChannel lock) {
        this.root = root;
        this.lock = lock;
    }

    /** Returns the JVM's directory for temporary files. */
    public static Path defaultParent() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Creates a directory in {@code parent}, and the parent too if it is missing. */
    public static TemporaryDirectory create(Path parent, String prefix) {
        try {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Path root = Files.createTempDirectory(parent.toRealPath(), prefix + THIS_JVM);
            TemporaryDirectory created = new TemporaryDirectory(
                    root,
                    FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
            try {
                created.lock.lock();
                Files.createDirectory(created.path());
            } catch (IOException e) {
                created.close();
                throw e;
            }
            deleteAbandoned(parent, prefix, root);
            return created;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create a temporary directory in " + parent + ": " + e
                            + "; use a temporary directory that exists and is writable (the default is java.io.tmpdir)",
                    e);
        }
    }

    private static void deleteAbandoned(Path parent, String prefix, Path own) {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent, prefix + "*")) {
            for (Path sibling : siblings) {
                if (!String.valueOf(sibling.getFileName()).startsWith(prefix + THIS_JVM)) {
                    deleteIfAbandoned(sibling, own);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The parent may be writable without being readable. A start does not depend on cleaning up.
        }
    }

    private static void deleteIfAbandoned(Path root, Path own) {
        try {
            // The content is created under the lock, so a directory without it may belong to a JVM that is starting.
            if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(root, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    || !Files.isDirectory(content(root))) {
                return;
            }
            try (FileChannel lock = FileChannel.open(root.resolve(LOCK), StandardOpenOption.WRITE)) {
                if (lock.tryLock() != null) {
                    new TemporaryDirectory(root, lock).close();
                }
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException e) {
            // Another start is deleting it, or a later one will try again.
        }
    }

    private static Path content(Path root) {
        return root.resolve("files");
    }

    public Path path() {
        return content(root);
    }

    /**
     * Deletes the lock file last, so that a later JVM deletes what this one could not. That is only worth a warning: on
     * Windows, any program that has a file open prevents its deletion.
     */
    @Override
    public void close() {
        try {
            try (lock) {
                delete(path());
            }
            delete(root);
        } catch (IOException | UncheckedIOException e) {
            System.getLogger(TemporaryDirectory.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot delete the temporary directory " + root + ": " + e);
        }
    }

    /** Deletes a file or a directory with all that is in it; what others delete at the same time is fine. */
    public static void delete(Path tree) {
        try {
            Files.walkFileTree(tree, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failure;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                        throws IOException {
                    Files.deleteIfExists(directory);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
