package dev.quoin.encryption;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.forwarding.ForwardingBackendSnapshot;
import dev.quoin.api.forwarding.ForwardingCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot of an {@link EncryptedStore}. The base class offers no files, so other members get the records. */
final class DecryptedSnapshot extends ForwardingBackendSnapshot {

    private static final byte[] NOTHING = {};

    private final BackendSnapshot stored;
    private final StoreCipher cipher;

    DecryptedSnapshot(BackendSnapshot stored, StoreCipher cipher) {
        this.stored = stored;
        this.cipher = cipher;
    }

    @Override
    protected BackendSnapshot delegate() {
        return stored;
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        byte[] storedKey = cipher.storedKey(bucket, key);
        byte[] value = stored.get(bucket, storedKey);
        return value == null ? null : cipher.value(bucket, storedKey, value);
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        int bytes = stored.valueBytes(bucket, cipher.storedKey(bucket, key));
        if (bytes < 0) {
            return -1;
        }
        return StoreCipher.contentBytes(bucket, bytes)
                - (StoreCipher.hidesKeys(bucket) ? Integer.BYTES + key.length : 0);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return StoreCipher.hidesKeys(bucket)
                ? new SortedCursor(bucket, hiddenKeys(bucket, from, to).iterator())
                : new DecryptingCursor(bucket, stored.scan(bucket, from, to));
    }

    /** These are the names of users or roles, which the member also keeps in memory. */
    private List<byte[]> hiddenKeys(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        List<byte[]> keys = new ArrayList<>();
        try (Cursor all = stored.scan(bucket, NOTHING, null)) {
            while (all.next()) {
                byte[] key = cipher.hiddenKey(bucket, all.key(), all.value());
                if (Arrays.compareUnsigned(key, from) >= 0 && (to == null || Arrays.compareUnsigned(key, to) < 0)) {
                    keys.add(key);
                }
            }
        }
        keys.sort(Arrays::compareUnsigned);
        return keys;
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        if (StoreCipher.hidesKeys(bucket)) {
            return new SortedCursor(bucket, hiddenKeys(bucket, NOTHING, null).iterator());
        }
        return new ContentLengths(bucket, stored.lengths(bucket));
    }

    private final class DecryptingCursor extends ForwardingCursor {
        private final Bucket bucket;
        private final Cursor records;
        private byte[] value = NOTHING;

        DecryptingCursor(Bucket bucket, Cursor records) {
            this.bucket = bucket;
            this.records = records;
        }

        @Override
        protected Cursor delegate() {
            return records;
        }

        @Override
        public boolean next() throws BackendException {
            boolean found = records.next();
            value = found ? cipher.value(bucket, records.key(), records.value()) : NOTHING;
            return found;
        }

        @Override
        public byte[] value() {
            return value;
        }
    }

    private final class SortedCursor implements Cursor, Lengths {
        private final Bucket bucket;
        private final Iterator<byte[]> keys;
        private byte[] key = NOTHING;
        private byte[] value = NOTHING;

        SortedCursor(Bucket bucket, Iterator<byte[]> keys) {
            this.bucket = bucket;
            this.keys = keys;
        }

        @Override
        public boolean next() throws BackendException {
            if (!keys.hasNext()) {
                return false;
            }
            key = keys.next();
            byte[] found = get(bucket, key);
            if (found == null) {
                throw new CorruptRecordException(bucket, "a listed record cannot be found; rebuild the store");
            }
            value = found;
            return true;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public int valueBytes() {
            return value.length;
        }

        @Override
        public void close() {
            // It holds no cursor of the engine.
        }
    }

    private static final class ContentLengths implements Lengths {
        private final Bucket bucket;
        private final Lengths records;
        private int valueBytes;

        ContentLengths(Bucket bucket, Lengths records) {
            this.bucket = bucket;
            this.records = records;
        }

        @Override
        public boolean next() throws BackendException {
            boolean found = records.next();
            valueBytes = found ? StoreCipher.contentBytes(bucket, records.valueBytes()) : 0;
            return found;
        }

        @Override
        public byte[] key() {
            return records.key();
        }

        @Override
        public int valueBytes() {
            return valueBytes;
        }

        @Override
        public void close() {
            records.close();
        }
    }
}
