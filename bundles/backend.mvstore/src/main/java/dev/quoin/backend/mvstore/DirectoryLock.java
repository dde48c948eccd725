package dev.quoin.backend.mvstore;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StoreInUseException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Keeps a second process, and a second opener in this one, out of a directory. */
final class DirectoryLock implements AutoCloseable {
    /** Not the store's own file: closing any reader of that would drop the lock. */
    private static final String FILE = "lock";

    /**
     * Closing any descriptor of a file drops the process's lock on it, so a second opener in this JVM must be refused before
     * it opens the file. A system property is visible to the class loaders of all frameworks.
     */
    private static final String CLAIM = "dev.quoin.locked:";

    private final String claim;
    private @Nullable RandomAccessFile file;

    private DirectoryLock(String claim) {
        this.claim = claim;
    }

    static DirectoryLock take(Path directory) throws BackendException {
        DirectoryLock lock = null;
        try {
            File file = directory.resolve(FILE).toFile().getCanonicalFile();
            if (System.getProperties().putIfAbsent(CLAIM + file, "") == null) {
                lock = new DirectoryLock(CLAIM + file);
                if (lock.lock(file)) {
                    return lock;
                }
                lock.close();
            }
        } catch (IOException | OverlappingFileLockException e) {
            if (lock != null) {
                lock.close();
            }
            throw new BackendException("cannot lock " + directory + ": " + e, e);
        }
        throw new StoreInUseException(directory);
    }

    private boolean lock(File path) throws IOException {
        file = new RandomAccessFile(path, "rw");
        return file.getChannel().tryLock() != null;
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            // Nothing was written to it.
        } finally {
            System.clearProperty(claim);
        }
    }
}
