package dev.quoin.lib.log;

import dev.quoin.os.FileIdentity;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Clock;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A log file that is renamed and begun again before a line would make it too large.
 *
 * <p>The launcher and the framework each have an instance for the same file, in different class loaders. They lock on an
 * interned string, the one kind of object that both can find, and check before each line that the path is still their file.
 *
 * <p>The log's directory is created, and new files can be read only by their owner.
 */
final class RotatingFile extends OutputStream {

    private static final int CLOSE_SECONDS_MAX = 2;

    private final Path file;
    private final long maxBytes;
    private final LogBackups backups;
    private final Object writeLock;
    private final Object cleanLock;

    /** One pending run is enough: it looks at all backups. */
    private final ThreadPoolExecutor cleaner = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            task -> {
                Thread thread = new Thread(task, "log-rotation");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    private OutputStream out;
    private @Nullable Object identity;
    private boolean closed;

    RotatingFile(Path path, LogRotation rotation, Clock clock) throws IOException {
        file = path.toAbsolutePath().normalize();
        maxBytes = rotation.maxBytes();
        backups = new LogBackups(file, rotation, clock);
        writeLock = ("quoin log " + file).intern();
        cleanLock = ("quoin log backups " + file).intern();
        synchronized (writeLock) {
            out = open();
        }
        cleaner.execute(this::clean);
    }

    /** Creates a file that only its owner can read, as etcd's rotated logs are. */
    static void createPrivate(Path path) throws IOException {
        Files.createFile(path, FileModes.ownerOnlyFile(path));
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] line, int offset, int length) throws IOException {
        synchronized (writeLock) {
            if (closed) {
                throw new IOException(file + " is closed");
            }
            try {
                prepare(length);
            } catch (IOException e) {
                // The line goes to the old file, so it is not lost. The next line tries the rotation again.
            }
            out.write(line, offset, length);
        }
    }

    private void prepare(int lineBytes) throws IOException {
        BasicFileAttributes now = attributes();
        boolean full = now != null && now.isRegularFile() && now.size() > 0 && now.size() + lineBytes > maxBytes;
        if (full) {
            backups.add();
            cleaner.execute(this::clean);
        }
        if (full || now == null || !Objects.equals(FileIdentity.of(now), identity)) {
            OutputStream old = out;
            out = open();
            old.close();
        }
    }

    private OutputStream open() throws IOException {
        if (!Files.exists(file)) {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            createPrivate(file);
        }
        OutputStream opened = FileOperations.append(file);
        BasicFileAttributes now = attributes();
        identity = now == null ? null : FileIdentity.of(now);
        return opened;
    }

    private @Nullable BasicFileAttributes attributes() throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void clean() {
        synchronized (cleanLock) {
            try {
                backups.clean();
            } catch (IOException e) {
                // Not through the log, which would rotate and fail again.
                System.err.println("failed to clean up the rotated files of " + file + ": " + e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (writeLock) {
            closed = true;
            out.close();
        }
        cleaner.shutdown();
        try {
            if (!cleaner.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                cleaner.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
