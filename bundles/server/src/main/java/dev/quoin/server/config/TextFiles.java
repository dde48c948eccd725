package dev.quoin.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the small text files in {@code member/snap}. */
public record TextFiles(DataDirectory directory, Disk disk) {
    private static final int BYTES_MAX = 64 << 10;

    /** Keeps {@link #rewrite} from putting back what a file held before a concurrent change. */
    private static final ReadWriteLock CHANGES = new ReentrantReadWriteLock();

    /** Null for a missing file. {@link Disk#exists} would report an I/O error in the same way. */
    public @Nullable String text(String name) throws IOException {
        try (DiskFile file = disk.openReadOnly(path(name))) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            while (bytes.hasRemaining() && file.read(bytes, bytes.position()) > 0) {
                // A read may return less than was asked for.
            }
            return new String(bytes.array(), 0, bytes.position(), UTF_8);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Replaces a file atomically and durably; null deletes it. */
    public void set(String name, @Nullable String content) throws IOException {
        CHANGES.readLock().lock();
        try {
            if (!Objects.equals(content, text(name))) {
                replace(name, content);
            }
        } finally {
            CHANGES.readLock().unlock();
        }
    }

    /** Replaces a file with a new one of the same content, if it exists. It leaves no unfinished one from before a crash. */
    public void rewrite(String name) throws IOException {
        CHANGES.writeLock().lock();
        try {
            String content = text(name);
            if (content != null) {
                replace(name, content);
            } else {
                disk.delete(unfinished(name));
            }
        } finally {
            CHANGES.writeLock().unlock();
        }
    }

    private void replace(String name, @Nullable String content) throws IOException {
        if (content == null) {
            disk.delete(path(name));
        } else {
            Path unfinished = unfinished(name);
            disk.delete(unfinished);
            try (DiskFile file = disk.create(unfinished)) {
                file.write(ByteBuffer.wrap(content.getBytes(UTF_8)), 0);
                file.sync();
            }
            disk.rename(unfinished, path(name));
        }
        disk.syncDirectory(directory.snap());
    }

    private Path unfinished(String name) {
        return path(name + ".tmp");
    }

    public Path path(String name) {
        return directory.snap().resolve(name);
    }
}
