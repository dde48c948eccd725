package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A record whose key is too long for its engine, as it is stored in {@link Bucket#LOCAL}. The value's checksum covers the whole key.
 *
 * <pre>
 * key                                          value
 * ff 00, bucket's name, 00, SHA-256 of key     u32 length of the key, key, value
 * </pre>
 */
final class HashedRecord {

    /** The buckets whose keys a client chooses. A member keeps all their records on its heap. */
    static final Set<Bucket> BUCKETS = Collections.unmodifiableSet(EnumSet.of(Bucket.AUTH_ROLES, Bucket.AUTH_USERS));

    private HashedRecord() {}

    /** The keys of {@link Bucket#LOCAL} from this one on are those of hashed records. */
    static byte[] firstKey() {
        return new byte[] {(byte) 0xff, 0};
    }

    static byte[] key(Bucket bucket, byte[] key) {
        try {
            return key(bucket, 0, MessageDigest.getInstance("SHA-256").digest(key));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    private static byte[] key(Bucket bucket, int separator, byte[] hash) {
        byte[] first = firstKey();
        byte[] name = bucket.nameBytes();
        return ByteBuffer.allocate(first.length + name.length + 1 + hash.length)
                .put(first)
                .put(name)
                .put((byte) separator)
                .put(hash)
                .array();
    }

    static byte[] encode(byte[] key, byte[] value) {
        return ByteBuffer.allocate(Integer.BYTES + key.length + value.length)
                .putInt(key.length)
                .put(key)
                .put(value)
                .array();
    }

    static Map.Entry<byte[], byte[]> decode(byte[] stored) throws CorruptRecordException {
        int keyBytes =
                stored.length < Integer.BYTES ? -1 : ByteBuffer.wrap(stored).getInt();
        if (keyBytes < 0 || keyBytes > stored.length - Integer.BYTES) {
            throw new CorruptRecordException(Bucket.LOCAL, "the record of a long key is corrupt; rebuild the store");
        }
        int keyEnd = Integer.BYTES + keyBytes;
        return Map.entry(
                Arrays.copyOfRange(stored, Integer.BYTES, keyEnd), Arrays.copyOfRange(stored, keyEnd, stored.length));
    }

    /** Returns a bucket's hashed records, under their own keys. */
    static NavigableMap<byte[], byte[]> all(BackendSnapshot state, Bucket bucket) throws BackendException {
        NavigableMap<byte[], byte[]> all = new TreeMap<>(Arrays::compareUnsigned);
        try (BackendSnapshot.Cursor stored =
                state.scan(Bucket.LOCAL, key(bucket, 0, new byte[0]), key(bucket, 1, new byte[0]))) {
            while (stored.next()) {
                Map.Entry<byte[], byte[]> record = decode(stored.value());
                all.put(record.getKey(), record.getValue());
            }
        }
        return all;
    }
}
