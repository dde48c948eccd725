package dev.quoin.archiver.encryption;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.primitives.Ints;
import com.google.crypto.tink.StreamingAead;
import dev.quoin.archiver.store.Checksums;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;

/** Writes an encrypted file: the length of its encrypted key, that key, the ciphertext, and a checksum of those and its name. */
final class EncryptingOutput extends OutputStream {
    private static final int PIECE_BYTES = 1 << 16;

    private final OutputStream target;

    /** Tink closes the stream that it writes to, so it cannot be given the target, where the digest must follow. */
    private final ByteArrayOutputStream produced = new ByteArrayOutputStream();

    private final HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), produced);
    private final OutputStream cipher;
    private final byte[] name;
    private boolean closed;

    EncryptingOutput(byte[] encryptedKey, StreamingAead key, byte[] name, OutputStream target)
            throws IOException, GeneralSecurityException {
        this.target = target;
        this.name = name;
        hashed.write(Ints.toByteArray(encryptedKey.length));
        hashed.write(encryptedKey);
        cipher = key.newEncryptingStream(hashed, name);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += PIECE_BYTES) {
            cipher.write(bytes, offset + done, Math.min(PIECE_BYTES, length - done));
            produced.writeTo(target);
            produced.reset();
        }
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            try (target) {
                cipher.close();
                produced.writeTo(target);
                target.write(Checksums.withName(hashed.hash().asBytes(), name));
            }
        }
    }
}
