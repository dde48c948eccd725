package dev.quoin.backend.xodus;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import jetbrains.exodus.ExodusException;
import org.jspecify.annotations.Nullable;

/** Keeps a second process, and a second opener in this one, out of a directory; and syncs directories. */
final class DirectoryLock {

    /** Xodus's name for it, so that its own tools respect the lock too. */
    private static final String FILE = "xd.lck";

    /**
     * Closing any descriptor of a file drops the process's lock on it, so a second opener in this JVM must be refused before
     * it opens the file. A system property is visible to the class loaders of all frameworks.
     */
    private static final String CLAIM = "dev.quoin.locked:";

    private final File directory;
    private String claim = "";
    private @Nullable RandomAccessFile file;

    DirectoryLock(File directory) {
        this.directory = directory;
    }

    boolean take() {
        if (file != null) {
            return false;
        }
        try {
            claim = CLAIM + new File(directory, FILE).getCanonicalPath();
            return System.getProperties().putIfAbsent(claim, "") == null && lock();
        } catch (IOException e) {
            throw new ExodusException("cannot lock " + directory + ": " + e.getMessage(), e);
        }
    }

    private boolean lock() throws IOException {
        try {
            file = new RandomAccessFile(new File(directory, FILE), "rw");
        } catch (IOException e) {
            System.clearProperty(claim);
            throw e;
        }
        boolean taken = false;
        try {
            taken = file.getChannel().tryLock() != null;
            return taken;
        } catch (OverlappingFileLockException e) {
            return false;
        } finally {
            if (!taken) {
                release();
            }
        }
    }

    boolean release() {
        RandomAccessFile open = file;
        if (open == null) {
            return false;
        }
        file = null;
        try {
            open.close();
            return true;
        } catch (IOException e) {
            throw new ExodusException("cannot unlock " + directory + ": " + e.getMessage(), e);
        } finally {
            System.clearProperty(claim);
        }
    }

    /** Makes the entries of a directory durable, also on an interrupted thread, which stays interrupted. */
    static void sync(File directory) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (!synced(directory)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean synced(File directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.toPath(), StandardOpenOption.READ)) {
            channel.force(true);
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        }
    }
}
