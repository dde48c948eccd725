package dev.quoin.api.backend;

import dev.quoin.api.jvm.MemberJvm;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock with which a storage engine prevents its directory from being opened twice, by another process or
 * within this one.
 */
public final class DirectoryLock implements AutoCloseable {
    /**
     * Closing any descriptor of a file drops the process's lock on it, so a second opener in this JVM must be refused before
     * it opens the file. {@link MemberJvm#properties} are visible to the class loaders of all frameworks.
     */
    private static final String CLAIM = "dev.quoin.locked:";

    private final String claim;
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable RandomAccessFile file;

    private DirectoryLock(String claim) {
        this.claim = claim;
    }

    /**
     * Tries to lock a file without waiting, and creates the file if it is missing. No other code may open that file,
     * because closing it would release the lock.
     *
     * @return the lock, which the caller closes, or null if the file is already locked
     * @throws IOException if the file cannot be opened, for example because its directory does not exist
     */
    public static @Nullable DirectoryLock tryLock(Path lockFile) throws IOException {
        File path = lockFile.toFile().getCanonicalFile();
        if (MemberJvm.properties().putIfAbsent(CLAIM + path, "") != null) {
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

    /** Releases the lock without deleting the file. Further calls do nothing. */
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
            MemberJvm.properties().remove(claim);
        }
    }
}
