package dev.quoin.backend.directory;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.backend.size.ForwardingBackend;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets an engine hold keys above its {@code keyBytesMax()}, by storing each as a {@link HashedRecord}. Only the names of users and
 * roles can be that long.
 */
final class LongKeys extends ForwardingBackend {

    /** What {@link SplitValue} may add to a key. */
    private static final int SPLIT_BYTES = 16;

    private record Name(Bucket bucket, ByteBuffer key) {}

    private final int plainBytesMax;

    /** The records that an earlier release or another limit has stored in the other way, with whether they are hashed. They stay so. */
    private final Map<Name, Boolean> exceptions = new HashMap<>();

    private LongKeys(Backend engine, int keyBytesMax) {
        super(engine);
        this.plainBytesMax = keyBytesMax - SPLIT_BYTES;
    }

    /** Takes over an open engine. */
    static Backend wrap(Backend engine, int keyBytesMax) throws BackendException {
        LongKeys layer = new LongKeys(engine, keyBytesMax);
        boolean limited = keyBytesMax < Integer.MAX_VALUE;
        try (BackendSnapshot state = engine.snapshot()) {
            for (Bucket bucket : HashedRecord.BUCKETS) {
                HashedRecord.all(state, bucket).keySet().forEach(key -> layer.found(bucket, key, true));
                if (limited) {
                    layer.findPlainKeys(state, bucket);
                }
            }
        }
        return limited || !layer.exceptions.isEmpty() ? layer : engine;
    }

    private void findPlainKeys(BackendSnapshot state, Bucket bucket) throws BackendException {
        try (BackendSnapshot.Lengths keys = state.lengths(bucket)) {
            while (keys.next()) {
                found(bucket, keys.key(), false);
            }
        }
    }

    private void found(Bucket bucket, byte[] key, boolean hashed) {
        if (hashed != isHashed(bucket, key)) {
            exceptions.put(new Name(bucket, ByteBuffer.wrap(key)), hashed);
        }
    }

    private boolean isHashed(Bucket bucket, byte[] key) {
        return HashedRecord.BUCKETS.contains(bucket)
                && exceptions.getOrDefault(new Name(bucket, ByteBuffer.wrap(key)), key.length > plainBytesMax);
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        engine.apply(new HashingBatch(batch), durability);
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return new LongKeysSnapshot(engine.snapshot(), this::isHashed);
    }

    private final class HashingBatch implements WriteBatch {
        private final WriteBatch batch;

        HashingBatch(WriteBatch batch) {
            this.batch = batch;
        }

        @Override
        public int size() {
            return batch.size();
        }

        @Override
        public void replay(Visitor out) throws BackendException {
            batch.replay(new Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    if (isHashed(bucket, key)) {
                        out.put(Bucket.LOCAL, HashedRecord.key(bucket, key), HashedRecord.encode(key, value));
                    } else {
                        out.put(bucket, key, value);
                    }
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    // The hashed records sort after the other keys of their bucket.
                    if (bucket == Bucket.LOCAL || isHashed(bucket, key)) {
                        put(bucket, key, value);
                    } else {
                        out.append(bucket, key, value);
                    }
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    if (isHashed(bucket, key)) {
                        out.delete(Bucket.LOCAL, HashedRecord.key(bucket, key));
                    } else {
                        out.delete(bucket, key);
                    }
                }
            });
        }
    }
}
