package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The number and size of each bucket's records, which RocksDB can only estimate. Each batch stores those that it changes. */
record Totals(long records, long bytes) {

    private static final int BYTES = 2 * Long.BYTES;

    /** The key in the column family {@code others}. Without a zero byte it lies just before the bucket's own keys. */
    static byte[] key(Bucket bucket) {
        return bucket.nameBytes();
    }

    static Totals decode(byte @Nullable [] stored) throws DamagedStoreException {
        if (stored == null) {
            return new Totals(0, 0);
        }
        if (stored.length != BYTES) {
            throw new DamagedStoreException("the totals of a bucket are malformed; rebuild the store");
        }
        ByteBuffer fields = ByteBuffer.wrap(stored);
        return new Totals(fields.getLong(), fields.getLong());
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES).putLong(records).putLong(bytes).array();
    }

    Totals plus(long moreRecords, long moreBytes) {
        return new Totals(records + moreRecords, bytes + moreBytes);
    }
}
