package dev.quoin.backend.rocksdb;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compacts the database after a large deletion. RocksDB itself frees that space only when further writes arrive. */
final class Reclaimer {

    private static final Logger log = LoggerFactory.getLogger(Reclaimer.class);

    /** A smaller gain is not worth a compaction. */
    private static final long DEAD_BYTES_MIN = 16L << 20;

    private final Path directory;
    private final Database database;
    private final LongSupplier liveBytes;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile boolean stopped;

    Reclaimer(Path directory, Database database, LongSupplier liveBytes) {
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
        try (CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
            if (!stopped && isDue()) {
                database.rocks.compactRange(database.revisions, null, null, options);
                database.rocks.compactRange(database.others, null, null, options);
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

    /** It begins with a flush, whose failure on a full disk would stop all writes. */
    private boolean isDue() throws RocksDBException {
        long live = liveBytes.getAsLong();
        long needed = database.memtableBytes() + Math.min(live, RocksDbSettings.COMPACTION_BYTES_MAX);
        return database.tableBytes() > live + live / 2 + DEAD_BYTES_MIN
                && directory.toFile().getUsableSpace() > needed;
    }

    /** Ends all background work for good, and waits until this class no longer uses the database. */
    synchronized void stop() {
        stopped = true;
        database.rocks.cancelAllBackgroundWork(false);
        last.handle((done, failure) -> true).join();
    }
}
