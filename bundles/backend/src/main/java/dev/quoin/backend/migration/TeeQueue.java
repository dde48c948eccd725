package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.backend.buffer.ChecksummedBatch;
import dev.quoin.backend.buffer.WriteBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The batches applied to a store while it is being copied, in order. What is more than {@link #MEMORY_BYTES_MAX} goes to
 * a file. The writer thread adds, the copier takes.
 *
 * <p>Invariant: batches in memory are older than batches in the file; nothing goes into memory while the file holds any.
 */
final class TeeQueue implements AutoCloseable {

    static final LongSupplier MEMORY_BYTES_MAX = MemoryShare.BATCHES_FOR_COPY.limit();

    /** The file is synced in pieces, or the kernel would write it back all at once and stall the WAL. */
    static final long UNSYNCED_BYTES_MIN = 256L << 10;

    private final Disk disk;
    private final Path file;
    private final long memoryBytesMax;
    private final Deque<WriteBuffer> memory = new ArrayDeque<>();
    private final Deque<Spilled> spilled = new ArrayDeque<>();
    private long memoryBytes;
    private long addedBytes;
    private long takenBytes;
    private long fileEnd;
    private volatile long fileBytes;
    private long unsynced;
    private boolean closed;
    private @Nullable DiskFile spill;
    private @Nullable BackendException failure;

    TeeQueue(Disk disk, Path file, long memoryBytesMax) {
        this.disk = disk;
        this.file = file;
        this.memoryBytesMax = memoryBytesMax;
    }

    /** Adds a sealed batch. Failing to spill must not harm the store, so {@link #size} and {@link #poll} throw it to the copier instead. */
    synchronized void add(WriteBuffer batch) {
        if (failure != null || closed) {
            return;
        }
        addedBytes += batch.bytes();
        if (spilled.isEmpty() && memoryBytes + batch.bytes() <= memoryBytesMax) {
            memory.addLast(batch);
            memoryBytes += batch.bytes();
            return;
        }
        try {
            spill(batch);
        } catch (IOException e) {
            failure = new BackendException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private void spill(WriteBuffer batch) throws IOException {
        DiskFile open = spill;
        if (open == null) {
            disk.delete(file);
            open = disk.create(file);
            spill = open;
        }
        if (spilled.isEmpty()) {
            fileEnd = 0;
        }
        byte[] bytes = BatchCodec.encode(new ChecksummedBatch(batch));
        open.write(ByteBuffer.wrap(bytes), fileEnd);
        spilled.addLast(new Spilled(fileEnd, bytes.length, batch.operations()));
        fileEnd += bytes.length;
        fileBytes = Math.max(fileBytes, fileEnd);
        unsynced += bytes.length;
    }

    /** Syncs the file if much of it is unsynced. The copier calls this, so that the writer thread never waits for the sync. */
    void sync() throws BackendException {
        DiskFile open;
        synchronized (this) {
            open = spill;
            if (open == null || unsynced < UNSYNCED_BYTES_MIN) {
                return;
            }
            unsynced = 0;
        }
        try {
            open.sync();
        } catch (IOException e) {
            throw new BackendException("cannot sync " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns the number of queued batches. It throws if one is missing, so that nobody takes the rest for all. */
    synchronized int size() throws BackendException {
        checkUsable();
        return memory.size() + spilled.size();
    }

    /** Throws if a batch could not be queued. */
    synchronized void checkUsable() throws BackendException {
        if (failure != null) {
            throw failure;
        }
    }

    /** Takes the oldest batch, with checksums; null if there is none. */
    synchronized @Nullable WriteBatch poll() throws BackendException {
        checkUsable();
        WriteBuffer batch = memory.pollFirst();
        if (batch != null) {
            memoryBytes -= batch.bytes();
            takenBytes += batch.bytes();
            return new ChecksummedBatch(batch);
        }
        Spilled next = spilled.pollFirst();
        if (next == null) {
            return null;
        }
        takenBytes += next.length;
        return read(next);
    }

    /** The size of the file, which does not shrink. */
    long fileBytes() {
        return fileBytes;
    }

    /** Bytes of all batches that were added. */
    synchronized long addedBytes() {
        return addedBytes;
    }

    /** Bytes of all batches that were taken. */
    synchronized long takenBytes() {
        return takenBytes;
    }

    private WriteBatch read(Spilled from) throws BackendException {
        DiskFile open = spill;
        if (open == null) {
            throw new IllegalStateException("batches without a file");
        }
        ByteBuffer bytes = ByteBuffer.allocate(from.length);
        try {
            while (bytes.hasRemaining()) {
                if (open.read(bytes, from.position + bytes.position()) < 0) {
                    throw new IOException("unexpected end of file");
                }
            }
        } catch (IOException e) {
            throw new BackendException("cannot read " + file + ": " + e.getMessage(), e);
        }
        return BatchCodec.decode(bytes.array(), from.operations);
    }

    /** Drops all batches, and deletes the file. */
    @Override
    public synchronized void close() throws BackendException {
        closed = true;
        memory.clear();
        spilled.clear();
        DiskFile open = spill;
        spill = null;
        try {
            if (open != null) {
                open.close();
                disk.discard(file);
            }
        } catch (IOException e) {
            throw new BackendException("cannot remove " + file + ": " + e.getMessage(), e);
        }
    }

    private record Spilled(long position, int length, int operations) {}
}
