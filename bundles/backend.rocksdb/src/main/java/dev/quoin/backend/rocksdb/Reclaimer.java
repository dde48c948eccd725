package dev.quoin.backend.rocksdb;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the database after a large deletion. RocksDB itself frees that space only when further writes arrive.
 *
 * <p>It does so if the files exceed 1.5 times the records by 16 MiB, and on a nearly full disk takes one file at a
 * time. Records are deleted one by one, because live revisions lie between them, and RocksDB's
 * {@code DeleteFilesInRange} ignores snapshots.
 */
final class Reclaimer {

    private static final Logger log = LoggerFactory.getLogger(Reclaimer.class);

    /** A smaller gain is not worth a compaction. */
    private static final long DEAD_BYTES_MIN = 16L << 20;

    private final Path directory;
    private final Database database;
    private final LongSupplier liveBytes;
    private final LogWrites writes;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile boolean stopped;
    private volatile boolean lacksRoom;

    Reclaimer(Path directory, Database database, LongSupplier liveBytes, LogWrites writes) {
        this.writes = writes;
        this.directory = directory;
        this.database = database;
        this.liveBytes = liveBytes;
    }

    /** Returns at once. At most one compaction runs, and one waits for it. */
    synchronized void wake() {
        if (!stopped && !queued.getAndSet(true)) {
            last = last.thenRunAsync(this::compactIfDue, task -> {
                Thread thread = new Thread(task, "quoin-rocksdb-reclaim");
                thread.setDaemon(true);
                thread.start();
            });
        }
    }

    private void compactIfDue() {
        queued.set(false);
        try {
            long live = liveBytes.getAsLong();
            if (!stopped && database.tableBytes() > live + live / 2 + DEAD_BYTES_MIN) {
                compact(live);
            }
        } catch (RocksDBException | RuntimeException e) {
            if (!stopped) {
                log.warn(
                        "failed to reclaim the space of deleted keys in {}; the next compaction tries again",
                        directory,
                        e);
            }
        }
    }

    /**
     * RocksDB deletes a step's input only after it has written the output, so a nearly full disk gets steps of one file. A step must not
     * run out of space: a failed flush stops all writes, and after a failed compaction RocksDB demands twice the input's size.
     */
    private void compact(long live) throws RocksDBException {
        long flush = database.memtableBytes();
        long needed = flush + Math.min(live, RocksDbSettings.FILE_BYTES);
        boolean warned = lacksRoom;
        lacksRoom = !writes.makeRoom(needed);
        if (lacksRoom) {
            if (!warned) {
                log.warn(
                        "cannot reclaim the space of deleted keys in {}; free {} MiB, and then defragment",
                        directory,
                        (needed >> 20) + 1);
            }
            return;
        }
        boolean nearlyFull = directory.toFile().getUsableSpace() < flush + 2 * RocksDbSettings.COMPACTION_BYTES_MAX;
        if (nearlyFull) {
            limitSteps(RocksDbSettings.FILE_BYTES);
        }
        try (CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
            database.rocks.compactRange(database.revisions, null, null, options);
            database.rocks.compactRange(database.others, null, null, options);
        } finally {
            if (nearlyFull) {
                limitSteps(RocksDbSettings.COMPACTION_BYTES_MAX);
            }
        }
    }

    private void limitSteps(long bytes) throws RocksDBException {
        database.rocks.setOptions(
                database.revisions,
                MutableColumnFamilyOptions.builder()
                        .setMaxCompactionBytes(bytes)
                        .build());
    }

    /** Ends all background work for good, and waits until this class no longer uses the database. */
    synchronized void stop() {
        stopped = true;
        database.rocks.cancelAllBackgroundWork(false);
        last.handle((done, failure) -> true).join();
    }
}
