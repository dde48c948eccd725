package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One store on RocksDB. */
final class RocksDbBackend implements Backend {

    private static final Logger log = LoggerFactory.getLogger(RocksDbBackend.class);

    /** A read holds a whole value in native memory. */
    private static final int VALUE_BYTES_MAX = 8 << 20;

    private static final int BATCH_BYTES_MIN = 256 << 10;

    private final Path directory;
    private final DirectoryLock lock;
    private final Database database;
    private final LogWrites writes;
    private final BatchCounter counter;
    private final Reclaimer reclaimer;
    private final CloseGuard guard;
    private final Set<RocksDbSnapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final Map<Bucket, Totals> totals = new ConcurrentHashMap<>();
    private volatile boolean failed;

    private RocksDbBackend(Path directory, DirectoryLock lock, Database database, LogWrites writes) {
        this.directory = directory;
        this.lock = lock;
        this.database = database;
        this.writes = writes;
        this.counter = new BatchCounter(database);
        this.reclaimer = new Reclaimer(directory, database, this::liveBytes, writes);
        this.guard = new CloseGuard(directory.toString());
    }

    static RocksDbBackend open(Path directory, LogWrites writes) throws BackendException {
        DirectoryLock lock = lock(directory);
        RocksDbBackend backend = SafeCaller.closeOnFailure(lock, () -> {
            NativeLibrary.load(directory);
            RocksDbBackend opened = new RocksDbBackend(directory, lock, openDatabase(directory), writes);
            return SafeCaller.closeOnFailure(opened, opened::load);
        });
        log.atInfo()
                .addKeyValue("version", RocksDB.rocksdbVersion().toString())
                .addKeyValue("native-memory-bytes", SharedMemory.BYTES)
                .log("opened a RocksDB store");
        return backend;
    }

    /** RocksDB's own lock does not keep out another copy of its library in this process. */
    private static DirectoryLock lock(Path directory) throws BackendException {
        DirectoryLock lock;
        try {
            lock = DirectoryLock.tryLock(Files.createDirectories(directory).resolve("quoin.lock"));
        } catch (IOException e) {
            throw new BackendException("cannot lock " + directory + ": " + FailureText.of(e, directory), e);
        }
        if (lock == null) {
            throw new StoreInUseException(directory);
        }
        return lock;
    }

    private static Database openDatabase(Path directory) throws BackendException {
        try {
            return Database.open(directory);
        } catch (RocksDBException e) {
            throw Failures.of("cannot open " + directory, e);
        } catch (IOException e) {
            throw new BackendException("cannot list " + directory + ": " + FailureText.of(e, directory), e);
        }
    }

    private RocksDbBackend load() throws BackendException {
        guard.run("cannot open", () -> counter.verify(directory));
        try (RocksDbSnapshot state = snapshot()) {
            for (Bucket bucket : Bucket.values()) {
                totals.put(bucket, state.totals(bucket));
            }
        }
        return this;
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        write(() -> {
            try (NativeBatch copy = new NativeBatch(database, totals)) {
                batch.replay(copy);
                totals.putAll(copy.write(writes, counter));
            }
        });
        if (durability == Durability.SYNCED) {
            sync();
        }
    }

    @Override
    public void sync() throws BackendException {
        write(() -> writes.sync(database));
    }

    /** After a failure it is unknown what is durable, so nothing more is written even if RocksDB recovers. */
    private void write(CloseGuard.Action action) throws BackendException {
        if (failed) {
            throw new BackendException(directory + " has failed");
        }
        boolean written = false;
        try {
            guard.run("cannot write to", action);
            written = true;
        } finally {
            if (!written) {
                failed = true;
            }
        }
    }

    @Override
    public RocksDbSnapshot snapshot() throws BackendException {
        return guard.read(() -> {
            RocksDbSnapshot snapshot = new RocksDbSnapshot(database, "a snapshot of " + directory, snapshots::remove);
            snapshots.add(snapshot);
            return snapshot;
        });
    }

    @Override
    public int valueBytesMax() {
        return VALUE_BYTES_MAX;
    }

    @Override
    public int batchBytesMin() {
        return BATCH_BYTES_MIN;
    }

    @Override
    public long sizeOnDisk() {
        try {
            return guard.read(() -> database.memtableBytes() + database.tableBytes());
        } catch (BackendException closed) {
            return 0;
        }
    }

    /** The files store the common prefix of neighbouring keys once, so they may be smaller than the records. */
    @Override
    public long sizeInUse() {
        return Math.min(liveBytes(), sizeOnDisk());
    }

    private long liveBytes() {
        return totals.values().stream().mapToLong(Totals::bytes).sum();
    }

    @Override
    public void reclaim() {
        if (!failed) {
            reclaimer.wake();
        }
    }

    @Override
    public void close() throws BackendException {
        if (!guard.close()) {
            return;
        }
        snapshots.forEach(RocksDbSnapshot::close);
        reclaimer.stop();
        try (lock) {
            database.close();
        } catch (RocksDBException e) {
            if (!failed) {
                throw Failures.of("cannot close " + directory, e);
            }
        }
    }
}
