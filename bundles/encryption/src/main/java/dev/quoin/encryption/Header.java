package dev.quoin.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.storage.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The first sector of an encrypted file: the file's data key, and the name of the key that wraps it. Its checksum is what tells damage
 * from a wrong key.
 */
final class Header {

    static final int BYTES = 512;

    private static final byte[] MAGIC = "QUOINENC-AES-GCM".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int SUMMED_BYTES = BYTES - Integer.BYTES;

    private final String keyName;
    private final byte[] wrapped;

    private Header(String keyName, byte[] wrapped) {
        this.keyName = keyName;
        this.wrapped = wrapped;
    }

    /** Wraps a data key with the named key. */
    static Header of(DataKey dataKey, EncryptionKeys keys, String keyName) throws IOException {
        if (keyName.isEmpty() || keyName.getBytes(UTF_8).length > EncryptionKeys.NAME_BYTES_MAX) {
            throw new RefusedException("the name of the current encryption key must have 1 to "
                    + EncryptionKeys.NAME_BYTES_MAX + " bytes");
        }
        SecretKey key = keys.key(keyName)
                .orElseThrow(() -> new RefusedException("the current encryption key " + keyName + " is missing"));
        try {
            return new Header(keyName, dataKey.wrap(key));
        } catch (GeneralSecurityException e) {
            throw new RefusedException("the encryption key " + keyName + " is not an AES key", e);
        }
    }

    /**
     * Returns the header of a file, or null if the file is not encrypted.
     *
     * @throws DamagedFileException if the file is encrypted, but its header is damaged
     */
    static @Nullable Header read(DiskFile file, Path path) throws IOException {
        byte[] bytes = new byte[BYTES];
        Window.readFully(file, ByteBuffer.wrap(bytes), 0);
        // Half of the magic is enough, so that a flipped bit does not make the file a plain one.
        int half = MAGIC.length / 2;
        if (!Arrays.equals(bytes, 0, half, MAGIC, 0, half)
                && !Arrays.equals(bytes, half, MAGIC.length, MAGIC, half, MAGIC.length)) {
            return null;
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes).position(MAGIC.length);
        if (fields.getInt(SUMMED_BYTES) != sum(bytes)) {
            throw new DamagedFileException(path, 0);
        }
        int version = Byte.toUnsignedInt(fields.get());
        if (version != VERSION) {
            throw new RefusedException(path + " is encrypted in format " + version + ", which needs a later release");
        }
        byte[] wrapped = new byte[DataKey.WRAPPED_BYTES];
        fields.get(wrapped);
        int nameBytes = Byte.toUnsignedInt(fields.get());
        return new Header(new String(bytes, fields.position(), nameBytes, UTF_8), wrapped);
    }

    void write(DiskFile file) throws IOException {
        byte[] name = keyName.getBytes(UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.put(MAGIC)
                .put((byte) VERSION)
                .put(wrapped)
                .put((byte) name.length)
                .put(name);
        file.write(bytes.putInt(SUMMED_BYTES, sum(bytes.array())).clear(), 0);
    }

    private static int sum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, SUMMED_BYTES);
        return (int) crc.getValue();
    }

    String keyName() {
        return keyName;
    }

    /**
     * Returns the data key.
     *
     * @param owner the file or store with this header, for the message
     * @throws RefusedException if the named key is missing or wrong
     */
    DataKey unwrap(EncryptionKeys keys, Path owner) throws IOException {
        SecretKey key = keys.key(keyName).orElseThrow(() -> refusal(owner, "which is missing; add that key"));
        try {
            return DataKey.unwrap(key, wrapped);
        } catch (InvalidKeyException e) {
            throw refusal(owner, "but the given key of that name is a different one; restore the original key");
        }
    }

    RefusedException refusal(Path owner, String problem) {
        return new RefusedException(owner + " needs the encryption key " + keyName + ", " + problem);
    }
}
