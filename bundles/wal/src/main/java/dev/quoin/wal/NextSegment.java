package dev.quoin.wal;

import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the segment after the current one under a temporary name, so that a cut need not wait for the disk. Preparing
 * begins when the log asks for it, runs on the executor that it was given, and is awaited by {@link #take} and
 * {@link #close}. {@code 0.tmp} and {@code 1.tmp} alternate, so that a name is free before its file is renamed.
 *
 * <p>On a disk that reserves space the file exists from {@link #reserve} on, and preparing only writes its zeros.
 *
 * <p>The log asks for it once the current segment is half full.
 */
final class NextSegment implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NextSegment.class);

    /** Between two syncs: each holds up the log's own. */
    private static final int ZEROS_BYTES = 256 << 10;

    /** Zeros only make syncs faster, so they are not written to a disk that has room for fewer segments than this. */
    private static final int ZEROED_IF_FREE_SEGMENTS = 3;

    /** A file that waits for its name; {@code zerosTo} is the end of the zeros that were written into it. */
    record Prepared(Path path, DiskFile file, long zerosTo) {}

    private final Disk disk;
    private final Path directory;
    private final long segmentBytes;
    private final Executor executor;
    private final Clock clock;
    private @Nullable FutureTask<Prepared> preparing;
    private @Nullable Prepared reserved;
    private volatile boolean awaited;
    private int taken;

    NextSegment(WalContext context, Path directory) {
        this.disk = context.disk();
        this.directory = directory;
        this.segmentBytes = context.segmentBytes();
        this.executor = context.executor();
        this.clock = context.clock();
    }

    /** Creates the file now, and lets the disk reserve its blocks. */
    void reserve() throws IOException {
        // A crash may have left a file with reserved blocks under the other name.
        disk.delete(path(taken + 1));
        reserved = make(null, false);
    }

    private Path path(int number) {
        return directory.resolve(number % 2 + ".tmp");
    }

    private @Nullable Prepared takeReserved() {
        Prepared file = reserved;
        reserved = null;
        return file;
    }

    /** Begins to prepare unless that was done already. */
    void prepare() {
        if (preparing == null) {
            awaited = false;
            Prepared existing = takeReserved();
            FutureTask<Prepared> task = new FutureTask<>(() -> make(existing, true));
            preparing = task;
            executor.execute(task);
        }
    }

    /** The prepared file; or one made now, where none was asked for or there was no room for it then. */
    Prepared take() throws IOException {
        FutureTask<Prepared> task = preparing;
        preparing = null;
        Prepared prepared = task == null ? make(takeReserved(), false) : awaitOrMake(task);
        taken++;
        return prepared;
    }

    /** Nothing was written into a file that could not be prepared, so that another may take its place. */
    private Prepared awaitOrMake(FutureTask<Prepared> task) throws IOException {
        try {
            return await(task);
        } catch (IOException e) {
            LOG.warn("failed to preallocate a segment; creating it now", e);
            return make(null, false);
        }
    }

    private Prepared make(@Nullable Prepared existing, boolean inBackground) throws IOException {
        Path path = path(taken);
        if (existing != null && !disk.exists(path)) {
            // Someone who needed space has deleted the temporary file.
            existing.file().close();
            return make(null, inBackground);
        }
        if (existing == null) {
            disk.delete(path);
        }
        DiskFile file = existing == null ? disk.create(path) : existing.file();
        try {
            if (!file.tryLock()) {
                throw new IOException(path + ": another process holds the lock");
            }
            if (existing == null) {
                file.allocate(segmentBytes);
                file.reserve(path, 0);
            }
            boolean withZeros = inBackground && disk.usableBytes(directory) >= ZEROED_IF_FREE_SEGMENTS * segmentBytes;
            long zerosTo = 0;
            if (withZeros) {
                zerosTo = writeZeros(file);
                // The zeros are no data, so the disk may still release their blocks.
                file.reserve(path, 0);
            }
            return new Prepared(path, file, zerosTo);
        } catch (IOException | RuntimeException e) {
            file.close();
            // The disk may be full, and the store needs the space that the zeros took.
            disk.delete(path);
            throw e;
        }
    }

    /**
     * Writes zeros in pieces, with pauses, so that a sync of the log never queues behind all of them. Stops as soon as the log
     * waits for this segment, and returns the end of the zeros.
     */
    private long writeZeros(DiskFile file) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(ZEROS_BYTES, segmentBytes));
        long at = 0;
        while (at < segmentBytes && !awaited) {
            long begun = clock.nanos();
            zeros.clear().limit((int) Math.min(zeros.capacity(), segmentBytes - at));
            file.write(zeros, at);
            file.sync();
            at += zeros.limit();
            if (!awaited) {
                LockSupport.parkNanos(clock.nanos() - begun);
            }
        }
        return at;
    }

    private Prepared await(FutureTask<Prepared> task) throws IOException {
        awaited = true;
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while creating the next segment", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot create the next segment", e.getCause());
        }
    }

    /** Closes, and also removes what an earlier run has prepared, so that every later segment is a new file. */
    void discard() throws IOException {
        close();
        disk.delete(path(0));
        disk.delete(path(1));
    }

    /** Waits for a preparation under way and removes its file. That one failed does not matter any more. */
    @Override
    public void close() throws IOException {
        FutureTask<Prepared> task = preparing;
        preparing = null;
        Prepared prepared;
        try {
            prepared = task == null ? takeReserved() : await(task);
        } catch (IOException e) {
            LOG.debug("failed to preallocate a segment that is no longer needed", e);
            return;
        }
        if (prepared != null) {
            prepared.file().close();
            disk.delete(prepared.path());
        }
    }
}
