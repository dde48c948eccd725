package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** The state at one time. The store closes its open snapshots before it closes the database. */
final class RocksDbSnapshot implements BackendSnapshot {

    private static final byte[] NONE = {};

    private final Database database;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final CloseGuard guard;
    private final Consumer<RocksDbSnapshot> whenClosed;

    RocksDbSnapshot(Database database, String name, Consumer<RocksDbSnapshot> whenClosed) {
        this.database = database;
        this.guard = new CloseGuard(name);
        this.whenClosed = whenClosed;
        this.snapshot = database.rocks.getSnapshot();
        this.options = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return guard.read(() -> database.rocks.get(database.family(bucket), options, Database.storedKey(bucket, key)));
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        return guard.read(
                () -> database.rocks.get(database.family(bucket), options, Database.storedKey(bucket, key), NONE));
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) {
        return new PagedCursor(database, snapshot, guard, bucket, from, to);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return totals(bucket).records();
    }

    Totals totals(Bucket bucket) throws BackendException {
        return guard.read(() -> Totals.decode(database.rocks.get(database.others, options, Totals.key(bucket))));
    }

    /**
     * The Java API cannot empty the cache. A scan of a large store displaces what is cached; the files of a small one are verified
     * here instead, so that the cache does not hide their damage.
     */
    @Override
    public void forgetCached() throws BackendException {
        guard.run("cannot verify", () -> {
            if (database.tableBytes() <= 2 * SharedMemory.CACHE_BYTES) {
                database.rocks.verifyChecksum();
            }
        });
    }

    /** It is synchronized so that the store, as a second caller, waits until the first has finished with the database. */
    @Override
    public synchronized void close() {
        if (guard.close()) {
            options.close();
            database.rocks.releaseSnapshot(snapshot);
            whenClosed.accept(this);
        }
    }
}
