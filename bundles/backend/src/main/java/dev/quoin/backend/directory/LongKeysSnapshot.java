package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** An engine's state with each {@link HashedRecord} in its own bucket, under its own key. */
record LongKeysSnapshot(BackendSnapshot state, BiPredicate<Bucket, byte[]> hashed) implements BackendSnapshot {

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        if (!hashed.test(bucket, key)) {
            return state.get(bucket, key);
        }
        byte[] stored = state.get(Bucket.LOCAL, HashedRecord.key(bucket, key));
        return stored == null ? null : HashedRecord.decode(stored).getValue();
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        return hashed.test(bucket, key) ? BackendSnapshot.super.valueBytes(bucket, key) : state.valueBytes(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        if (!HashedRecord.BUCKETS.contains(bucket)) {
            byte[] reserved = HashedRecord.firstKey();
            boolean cut = bucket == Bucket.LOCAL && (to == null || Arrays.compareUnsigned(to, reserved) > 0);
            return state.scan(bucket, from, cut ? reserved : to);
        }
        // The bounds may be too long for the engine too.
        NavigableMap<byte[], byte[]> records = HashedRecord.all(state, bucket);
        try (Cursor plain = state.scan(bucket, new byte[0], null)) {
            while (plain.next()) {
                records.put(plain.key(), plain.value());
            }
        }
        return new Records((to == null ? records : records.headMap(to, false))
                .entrySet().stream()
                        .filter(record -> Arrays.compareUnsigned(record.getKey(), from) >= 0)
                        .iterator());
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        return bucket == Bucket.LOCAL || HashedRecord.BUCKETS.contains(bucket)
                ? BackendSnapshot.super.lengths(bucket)
                : state.lengths(bucket);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        if (HashedRecord.BUCKETS.contains(bucket)) {
            return state.count(bucket) + HashedRecord.all(state, bucket).size();
        }
        return state.count(bucket) - (bucket == Bucket.LOCAL ? hashedRecords() : 0);
    }

    private long hashedRecords() throws BackendException {
        long records = 0;
        for (Bucket bucket : HashedRecord.BUCKETS) {
            records += HashedRecord.all(state, bucket).size();
        }
        return records;
    }

    /** None while there are hashed records, which the receiver may be too old to read; it gets a bbolt image instead. */
    @Override
    public @Nullable StoreFiles files() throws BackendException {
        return hashedRecords() == 0 ? state.files() : null;
    }

    @Override
    public void forgetCached() throws BackendException {
        state.forgetCached();
    }

    @Override
    public void close() {
        state.close();
    }

    private static final class Records implements Cursor {
        private final Iterator<Map.Entry<byte[], byte[]>> records;
        private Map.Entry<byte[], byte[]> current = Map.entry(new byte[0], new byte[0]);

        Records(Iterator<Map.Entry<byte[], byte[]>> records) {
            this.records = records;
        }

        @Override
        public boolean next() {
            boolean more = records.hasNext();
            current = more ? records.next() : current;
            return more;
        }

        @Override
        public byte[] key() {
            return current.getKey();
        }

        @Override
        public byte[] value() {
            return current.getValue();
        }

        @Override
        public void close() {}
    }
}
