package dev.quoin.backend.directory;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.common.datadir.DataLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that keeps disk space for the next start, because every engine writes when it opens its store. A serving member never uses
 * that space, and unlike the WAL's reserved space it stays when the member stops. One thread at a time.
 */
public final class StartReserve {

    public static final String FILE = DataLayout.BACKEND_RESERVE;

    /** Room for an engine's recovery, and then for a deletion and a compaction. */
    public static final long BYTES = 32L << 20;

    private static final Logger log = LoggerFactory.getLogger(StartReserve.class);

    /** The file grows only on a disk that has room for checkpoints too. */
    private static final long GROWS_FROM_FREE_BYTES = 192L << 20;

    private static final long NEEDED_BELOW_FREE_BYTES = 2 * BYTES;

    /** One step delays a batch by about a millisecond. */
    private static final int STEP_BYTES = 1 << 20;

    private static final int PIECE_BYTES = 64 << 10;

    private final StoreDirectory directory;
    private final Disk disk;
    private final Path file;
    private boolean done;
    private byte @Nullable [] random;

    public StartReserve(StoreDirectory directory) {
        this.directory = directory;
        this.disk = directory.disk();
        this.file = directory.path(FILE);
    }

    /** Adds a step to the file, until it is complete. After a failure, which is only logged, it does nothing. */
    public void grow() {
        if (done || directory.usableBytes() < GROWS_FROM_FREE_BYTES) {
            return;
        }
        try (DiskFile open = disk.exists(file) ? disk.open(file) : disk.create(file)) {
            long at = open.size();
            long end = Math.min(BYTES, at + STEP_BYTES);
            for (; at < end; at += PIECE_BYTES) {
                open.write(piece(at), at);
            }
            done = at >= BYTES;
        } catch (IOException e) {
            done = true;
            log.warn("failed to write {}, so the member may not start on a full disk", file, e);
        }
        if (done) {
            random = null;
        }
    }

    /**
     * Returns random bytes, because zeros take no space on a file system that compresses. Making them is slow in a new JVM, so all
     * steps use the same ones. Each step shifts them by a byte, so that a file system finds no equal blocks to share.
     */
    private ByteBuffer piece(long at) {
        if (random == null) {
            random = new byte[STEP_BYTES + PIECE_BYTES + (int) (BYTES / STEP_BYTES)];
            ThreadLocalRandom.current().nextBytes(random);
        }
        return ByteBuffer.wrap(random, (int) (at % STEP_BYTES + at / STEP_BYTES), PIECE_BYTES)
                .slice();
    }

    /** Frees the space if the disk is nearly full. Called before a store is opened. A failure is only logged. */
    public void releaseIfNeeded() {
        if (!disk.exists(file) || directory.usableBytes() >= NEEDED_BELOW_FREE_BYTES) {
            return;
        }
        log.warn("the disk is nearly full, so the member opens its store with the space of {}; free some space", file);
        try {
            // A copy of the directory may have a hard link to the file.
            try (DiskFile open = disk.open(file)) {
                open.truncate(0);
            }
            disk.delete(file);
            // A journaling file system reuses freed blocks only after a commit.
            disk.syncDirectory(directory.path(""));
        } catch (IOException e) {
            log.warn("failed to delete {}", file, e);
        }
    }
}
