package dev.quoin.encryption;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.forwarding.ForwardingBackend;

/** An open store whose engine gets only encrypted values. */
final class EncryptedStore extends ForwardingBackend {

    /** A value may also hold its key, which {@link Backend#valueBytesMax} takes to have up to 1 KiB. */
    private static final int GROWTH_BYTES_MAX = RecordCipher.OVERHEAD + Integer.BYTES + 1024;

    private final Backend engine;
    private final StoreCipher cipher;

    EncryptedStore(Backend engine, DataKey key) {
        this.engine = engine;
        this.cipher = new StoreCipher(key);
    }

    @Override
    protected Backend delegate() {
        return engine;
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        engine.apply(new EncryptedBatch(batch, cipher), durability);
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return new DecryptedSnapshot(engine.snapshot(), cipher);
    }

    @Override
    public int valueBytesMax() {
        int limit = engine.valueBytesMax();
        return limit == Integer.MAX_VALUE ? limit : Math.max(limit - GROWTH_BYTES_MAX, limit / 2);
    }

    private record EncryptedBatch(WriteBatch batch, StoreCipher cipher) implements WriteBatch {
        @Override
        public int size() {
            return batch.size();
        }

        @Override
        public void replay(Visitor engine) throws BackendException {
            batch.replay(new Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    byte[] storedKey = cipher.storedKey(bucket, key);
                    engine.put(bucket, storedKey, cipher.storedValue(bucket, key, storedKey, value));
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    if (StoreCipher.hidesKeys(bucket)) {
                        put(bucket, key, value);
                    } else {
                        engine.append(bucket, key, cipher.storedValue(bucket, key, key, value));
                    }
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    engine.delete(bucket, cipher.storedKey(bucket, key));
                }
            });
        }
    }
}
