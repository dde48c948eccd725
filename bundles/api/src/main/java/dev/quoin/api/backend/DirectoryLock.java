package dev.quoin.api.backend;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** For storage engines: keeps a second process, and a second opener in this one, out of a directory. */
public final class DirectoryLock implements AutoCloseable {
    /**
     * Closing any descriptor of a file drops the process's lock on it, so a second opener in this JVM must be refused before
     * it opens the file. A system property is visible to the class loaders of all frameworks.
     */
    private static final String CLAIM = "dev.quoin.locked:";

    private final String claim;
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable RandomAccessFile file;

    private DirectoryLock(String claim) {
        this.claim = claim;
    }

    /** Locks a file that nothing else opens, and creates it if it is missing. Null if it is locked already. */
    public static @Nullable DirectoryLock tryLock(Path lockFile) throws IOException {
        File path = lockFile.toFile().getCanonicalFile();
        if (System.getProperties().putIfAbsent(CLAIM + path, "") != null) {
            return null;
        }
        DirectoryLock lock = new DirectoryLock(CLAIM + path);
        boolean taken = false;
        try {
            lock.file = new RandomAccessFile(path, "rw");
            taken = lock.file.getChannel().tryLock() != null;
            return taken ? lock : null;
        } catch (OverlappingFileLockException e) {
            return null;
        } finally {
            if (!taken) {
                lock.close();
            }
        }
    }

    @Override
    public void close() {
        // The claim may be the next holder's by now.
        if (closed.getAndSet(true)) {
            return;
        }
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
