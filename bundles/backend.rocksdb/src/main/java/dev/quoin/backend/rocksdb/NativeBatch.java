package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Copies a batch into native memory, and adds the {@link Totals} that result from it. */
final class NativeBatch implements WriteBatch.Visitor, AutoCloseable {

    private static final byte[] LENGTH_ONLY = {};

    private record Key(Bucket bucket, ByteBuffer bytes) {}

    private final Database database;
    private final org.rocksdb.WriteBatch batch = new org.rocksdb.WriteBatch();
    private final Map<Bucket, Totals> before;
    private final Map<Bucket, Totals> changed = new EnumMap<>(Bucket.class);

    /** The lengths of the values that this batch has written, which the database does not know yet. */
    private final Map<Key, Integer> written = new HashMap<>();

    NativeBatch(Database database, Map<Bucket, Totals> before) {
        this.database = database;
        this.before = before;
    }

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
        add(bucket, key, value, true);
    }

    @Override
    public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
        add(bucket, key, value, false);
    }

    @Override
    public void delete(Bucket bucket, byte[] key) throws BackendException {
        add(bucket, key, null, true);
    }

    private void add(Bucket bucket, byte[] key, byte @Nullable [] value, boolean mayExist) throws BackendException {
        ColumnFamilyHandle family = database.family(bucket);
        byte[] stored = Database.storedKey(bucket, key);
        try {
            Integer previous = written.put(
                    new Key(bucket, ByteBuffer.wrap(key.clone())), value == null ? RocksDB.NOT_FOUND : value.length);
            if (previous == null) {
                previous = mayExist ? database.rocks.get(family, stored, LENGTH_ONLY) : RocksDB.NOT_FOUND;
            }
            if (previous != RocksDB.NOT_FOUND) {
                count(bucket, -1, -((long) key.length + previous));
            }
            if (value == null) {
                batch.delete(family, stored);
            } else {
                batch.put(family, stored, value);
                count(bucket, 1, (long) key.length + value.length);
            }
        } catch (RocksDBException e) {
            throw Failures.of("cannot write to bucket " + bucket.etcdName(), e);
        }
    }

    private void count(Bucket bucket, long records, long bytes) {
        changed.put(
                bucket,
                changed.getOrDefault(bucket, Objects.requireNonNull(before.get(bucket)))
                        .plus(records, bytes));
    }

    /** Writes the batch, and returns the totals that it has changed. */
    Map<Bucket, Totals> write(LogWrites log, BatchCounter counter) throws RocksDBException {
        for (Map.Entry<Bucket, Totals> totals : changed.entrySet()) {
            batch.put(
                    database.others,
                    Totals.key(totals.getKey()),
                    totals.getValue().encode());
        }
        counter.count(batch);
        log.write(database, batch);
        return changed;
    }

    @Override
    public void close() {
        batch.close();
    }
}
