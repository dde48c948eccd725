package dev.quoin.os;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** The Windows side of {@link FileOperations}. */
final class WindowsFiles {
    /** The pauses double from one millisecond, so all attempts together take two seconds. */
    static final int ATTEMPTS_MAX = 12;

    interface Attempt<T> {
        T run() throws IOException;
    }

    private WindowsFiles() {}

    /** Windows flushes only a file that is open for writing. */
    static void sync(Path file) throws IOException {
        clearReadOnly(file);
        try (FileChannel channel =
                retry(() -> FileChannel.open(file, StandardOpenOption.WRITE), LockSupport::parkNanos)) {
            channel.force(true);
        }
    }

    static void rename(Path from, Path to) throws IOException {
        if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)
                && Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)
                && !Files.isSameFile(from, to)) {
            // Windows replaces no directory. Like rename(2), this fails unless the directory is empty.
            Files.delete(to);
        }
        clearReadOnly(to);
        retry(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE), LockSupport::parkNanos);
    }

    static boolean delete(Path path) throws IOException {
        clearReadOnly(path);
        return retry(() -> Files.deleteIfExists(path), LockSupport::parkNanos);
    }

    /** Windows neither deletes nor replaces a read-only file. If this fails, the operation that follows reports it. */
    private static void clearReadOnly(Path file) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && !file.toFile().canWrite()) {
            file.toFile().setWritable(true);
        }
    }

    /** Virus scanners and the search indexer briefly open new files, and meanwhile Windows refuses to change them. */
    static <T> T retry(Attempt<T> attempt, LongConsumer pauseNanos) throws IOException {
        for (int attempts = 1; ; attempts++) {
            try {
                return attempt.run();
            } catch (FileSystemException e) {
                if (attempts == ATTEMPTS_MAX || !mayBeInUse(e)) {
                    throw e;
                }
                pauseNanos.accept(TimeUnit.MILLISECONDS.toNanos(1L << (attempts - 1)));
            }
        }
    }

    /** A sharing violation has no subclass. A deleted file may stay in its directory until it is closed. */
    private static boolean mayBeInUse(FileSystemException e) {
        return e.getClass() == FileSystemException.class
                || e instanceof AccessDeniedException
                || e instanceof DirectoryNotEmptyException;
    }

    /** The file is open only during a write. It is opened once now, to report a file that cannot be written. */
    static OutputStream append(Path file) throws IOException {
        new FileOutputStream(file.toFile(), true).close();
        return new OutputStream() {
            @Override
            public void write(int oneByte) throws IOException {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
                    out.write(bytes, offset, length);
                }
            }
        };
    }
}
