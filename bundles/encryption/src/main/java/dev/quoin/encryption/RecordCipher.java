package dev.quoin.encryption;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and authenticates records with AES-256-GCM. One thread at a time.
 *
 * <p>Random nonces would limit a key to 2^32 records, which a busy store writes in days. A counter that is kept on the disk would
 * repeat after a crash. So each instance derives a key of its own from a random salt, as Tink's streaming AEAD does, and counts its
 * records from zero. A record begins with the salt and the count.
 */
final class RecordCipher {

    private static final int SALT_BYTES = 12;
    private static final int COUNT_BYTES = Integer.BYTES;
    private static final int PREFIX_BYTES = SALT_BYTES + COUNT_BYTES;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int RECORDS_PER_SALT = 1 << 26;

    /** By how many bytes a record is longer than its content. */
    static final int OVERHEAD = PREFIX_BYTES + TAG_BYTES;

    @SuppressWarnings("ArrayRecordComponent") // never compared, never leaves this class
    private record Subkey(byte[] salt, SecretKey key) {}

    private final DataKey dataKey;
    private final int recordsPerSalt;
    private final Cipher cipher;
    private final byte[] nonce = new byte[NONCE_BYTES];
    private @Nullable Subkey writing;
    private @Nullable Subkey reading;
    private int count;

    RecordCipher(DataKey dataKey) {
        this(dataKey, RECORDS_PER_SALT);
    }

    RecordCipher(DataKey dataKey, int recordsPerSalt) {
        this.dataKey = dataKey;
        this.recordsPerSalt = recordsPerSalt;
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no AES-GCM", e);
        }
    }

    /**
     * Writes the record of the first bytes of {@code content} to {@code target}.
     *
     * @param place the associated data, without which the record cannot be decrypted
     */
    void encrypt(byte[] place, byte[] content, int length, byte[] target, int at) {
        Subkey subkey = writing;
        if (subkey == null || count == recordsPerSalt) {
            byte[] salt = new byte[SALT_BYTES];
            DataKey.RANDOM.nextBytes(salt);
            subkey = subkey(salt);
            writing = subkey;
            count = 0;
        }
        ByteBuffer.wrap(target, at, PREFIX_BYTES).put(subkey.salt()).putInt(count++);
        try {
            begin(Cipher.ENCRYPT_MODE, subkey, place, target, at);
            cipher.doFinal(content, 0, length, target, at + PREFIX_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM has refused a record", e);
        }
    }

    /** Writes a record's content to the start of {@code target}. Returns false, and no content, if the record is not authentic. */
    boolean decrypt(byte[] place, byte[] source, int at, int recordBytes, byte[] target) {
        Subkey subkey = reading;
        if (subkey == null || !Arrays.equals(subkey.salt(), 0, SALT_BYTES, source, at, at + SALT_BYTES)) {
            subkey = subkey(Arrays.copyOfRange(source, at, at + SALT_BYTES));
            reading = subkey;
        }
        try {
            begin(Cipher.DECRYPT_MODE, subkey, place, source, at);
            cipher.doFinal(source, at + PREFIX_BYTES, recordBytes - PREFIX_BYTES, target, 0);
            return true;
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM has refused a record", e);
        }
    }

    private Subkey subkey(byte[] salt) {
        return new Subkey(salt, new SecretKeySpec(dataKey.derive("record", salt), "AES"));
    }

    private void begin(int mode, Subkey subkey, byte[] place, byte[] record, int at) throws GeneralSecurityException {
        System.arraycopy(record, at + SALT_BYTES, nonce, NONCE_BYTES - COUNT_BYTES, COUNT_BYTES);
        cipher.init(mode, subkey.key(), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(place);
    }
}
