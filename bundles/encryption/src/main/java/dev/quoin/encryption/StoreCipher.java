package dev.quoin.encryption;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Turns the records of a store into those that its engine gets, and back. The keys of most buckets are revisions, IDs or constants,
 * and stay as they are. The names of users and roles are replaced by a keyed hash, and move into the encrypted value.
 */
final class StoreCipher {

    private static final int IDLE_READERS_MAX = 16;

    private final DataKey dataKey;
    private final RecordCipher writer;
    private final Queue<RecordCipher> readers = new ArrayBlockingQueue<>(IDLE_READERS_MAX);

    StoreCipher(DataKey dataKey) {
        this.dataKey = dataKey;
        this.writer = new RecordCipher(dataKey);
    }

    /** Returns whether the engine has other keys in this bucket, and so another order. */
    static boolean hidesKeys(Bucket bucket) {
        return bucket == Bucket.AUTH_USERS || bucket == Bucket.AUTH_ROLES;
    }

    /** Any thread. */
    byte[] storedKey(Bucket bucket, byte[] key) {
        return hidesKeys(bucket) ? dataKey.derive("name", place(bucket, key)) : key;
    }

    /** Only the thread that applies a batch. */
    byte[] storedValue(Bucket bucket, byte[] key, byte[] storedKey, byte[] value) {
        byte[] content = hidesKeys(bucket)
                ? ByteBuffer.allocate(Integer.BYTES + key.length + value.length)
                        .putInt(key.length)
                        .put(key)
                        .put(value)
                        .array()
                : value;
        byte[] stored = new byte[content.length + RecordCipher.OVERHEAD];
        writer.encrypt(place(bucket, storedKey), content, content.length, stored, 0);
        return stored;
    }

    /** Returns the value of a stored record. Any thread. */
    byte[] value(Bucket bucket, byte[] storedKey, byte[] stored) throws CorruptRecordException {
        byte[] content = decrypt(bucket, storedKey, stored);
        return hidesKeys(bucket) ? Arrays.copyOfRange(content, keyEnd(content), content.length) : content;
    }

    /** Returns the key of a stored record in a bucket that {@link #hidesKeys}. Any thread. */
    byte[] hiddenKey(Bucket bucket, byte[] storedKey, byte[] stored) throws CorruptRecordException {
        byte[] content = decrypt(bucket, storedKey, stored);
        return Arrays.copyOfRange(content, Integer.BYTES, keyEnd(content));
    }

    private static int keyEnd(byte[] content) {
        return Integer.BYTES + ByteBuffer.wrap(content).getInt();
    }

    /** Returns the length of what is encrypted in a stored value. */
    static int contentBytes(Bucket bucket, int storedBytes) throws CorruptRecordException {
        if (storedBytes < RecordCipher.OVERHEAD) {
            throw new CorruptRecordException(bucket, "an encrypted value is too short; rebuild the store");
        }
        return storedBytes - RecordCipher.OVERHEAD;
    }

    private byte[] decrypt(Bucket bucket, byte[] storedKey, byte[] stored) throws CorruptRecordException {
        byte[] content = new byte[contentBytes(bucket, stored.length)];
        RecordCipher idle = readers.poll();
        RecordCipher reader = idle == null ? new RecordCipher(dataKey) : idle;
        boolean authentic = reader.decrypt(place(bucket, storedKey), stored, 0, stored.length, content);
        readers.offer(reader);
        if (!authentic) {
            throw new CorruptRecordException(bucket, "an encrypted value is not authentic; rebuild the store");
        }
        return content;
    }

    /** The bucket's name, a zero byte and the key. */
    private static byte[] place(Bucket bucket, byte[] key) {
        byte[] name = bucket.nameBytes();
        byte[] place = Arrays.copyOf(name, name.length + 1 + key.length);
        System.arraycopy(key, 0, place, name.length + 1, key.length);
        return place;
    }
}
