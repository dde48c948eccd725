package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.DamagedStoreException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Detects lost batches before the last one. RocksDB takes a truncated manifest for an interrupted write: it drops the newest tables,
 * and still replays the log that followed them. So each batch stores its number and adds one to a sum, and the two must agree.
 * They are in the last column family, whose tables a recovery adds to the manifest last.
 */
final class BatchCounter {

    /** RocksDB's own operator for sums of little-endian numbers. */
    static final String MERGE_OPERATOR = "uint64add";

    private static final byte[] NUMBER = {0};
    private static final byte[] SUM = {1};

    private final Database database;
    private long last;

    BatchCounter(Database database) {
        this.database = database;
    }

    /** Precedes the first {@link #count}. */
    void verify(Path directory) throws RocksDBException, DamagedStoreException {
        last = read(NUMBER);
        long missing = last - read(SUM);
        if (missing != 0) {
            throw new DamagedStoreException(directory + " has lost " + missing + " of its batches; rebuild the store");
        }
    }

    void count(WriteBatch batch) throws RocksDBException {
        batch.put(database.others, NUMBER, encode(++last));
        batch.merge(database.others, SUM, encode(1));
    }

    private long read(byte[] key) throws RocksDBException {
        byte[] stored = database.rocks.get(database.others, key);
        return stored == null
                ? 0
                : ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .array();
    }
}
