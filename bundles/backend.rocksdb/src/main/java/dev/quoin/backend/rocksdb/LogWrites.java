package dev.quoin.backend.rocksdb;

import dev.quoin.api.env.Disk;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes batches to RocksDB's write-ahead log and syncs that log, also on a nearly full disk. A test overrides this class to inject faults. */
class LogWrites {

    private static final Logger log = LoggerFactory.getLogger(LogWrites.class);

    private static final long STALL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The free space that a write needs beyond its data: for the manifest, the indexes and partly used blocks. */
    private static final long SPARE_BYTES = 1 << 20;

    private final Path directory;
    private final boolean synced;
    private final Supplier<@Nullable Disk> disk;

    LogWrites(Path directory, boolean synced, Supplier<@Nullable Disk> disk) {
        this.directory = directory;
        this.synced = synced;
        this.disk = disk;
    }

    /**
     * Writes a batch, and retries during a write stall. RocksDB's own wait for the stall is turned off, because it would never end on a
     * full disk.
     */
    void write(Database database, WriteBatch batch) throws RocksDBException {
        // Make room for the batch in the log and in a table file, and for a flush of the memtables, which may begin at
        // any time.
        makeRoom(2 * batch.getDataSize() + database.memtableBytes() + SPARE_BYTES);
        try (WriteOptions options = new WriteOptions().setNoSlowdown(true)) {
            while (!tryWrite(database, options, batch)) {
                if (compactionLacksSpace(database)) {
                    throw new RocksDBException(
                            new Status(Status.Code.IOError, Status.SubCode.NoSpace, "no room to compact"));
                }
                LockSupport.parkNanos(STALL_POLL_NANOS);
            }
        }
    }

    private static boolean tryWrite(Database database, WriteOptions options, WriteBatch batch) throws RocksDBException {
        try {
            database.rocks.write(options, batch);
            return true;
        } catch (RocksDBException e) {
            if (Failures.is(e, Status.Code.Incomplete)) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Returns whether a compaction has failed and there is no space to repeat it, so that the write stall would never end. A failed flush
     * needs no such check, because it makes the next write fail.
     */
    private boolean compactionLacksSpace(Database database) throws RocksDBException {
        return database.rocks.getLongProperty("rocksdb.background-errors") > 0
                && database.rocks.getLongProperty("rocksdb.num-immutable-mem-table") == 0
                && !makeRoom(Math.min(database.tableBytes(), RocksDbSettings.LEVEL_0_COMPACTION_BYTES)
                        + SharedMemory.MEMTABLE_BYTES);
    }

    /**
     * Releases the member's reserved space until {@code bytes} are free, and returns whether they are. Call it before a write,
     * because RocksDB cannot repeat a failed write.
     */
    boolean makeRoom(long bytes) {
        long missing = bytes - directory.toFile().getUsableSpace();
        Disk reservingDisk = disk.get();
        if (missing <= 0 || reservingDisk == null) {
            return missing <= 0;
        }
        try {
            reservingDisk.withReservedSpace(directory, missing, () -> {
                if (directory.toFile().getUsableSpace() < bytes) {
                    throw SystemErrors.diskFull();
                }
            });
            return true;
        } catch (IOException e) {
            log.debug("no reserved space is left for {}", directory, e);
            return false;
        }
    }

    void sync(Database database) throws RocksDBException {
        if (synced) {
            database.rocks.syncWal();
        }
    }
}
