package dev.quoin.os;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import org.jspecify.annotations.Nullable;

/** Advisory file locks: a lock excludes other locks, and never a reader or a writer. */
public final class FileLocking {
    /** Windows refuses to read a range that another handle has locked, so the lock covers a byte that no file has. */
    private static final long WINDOWS_LOCK_POSITION = 1L << 62;

    private FileLocking() {}

    /**
     * Locks a file exclusively without waiting. Returns null if another process holds the lock.
     *
     * @throws java.nio.channels.OverlappingFileLockException if this process holds it
     */
    public static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        return Platform.WINDOWS ? channel.tryLock(WINDOWS_LOCK_POSITION, 1, false) : channel.tryLock();
    }

    /** Whether a process loses its lock when it closes any channel of the file, as POSIX demands. */
    public static boolean isReleasedByAnyClose() {
        return !Platform.WINDOWS;
    }
}
