package dev.quoin.archiver.encryption;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.primitives.Ints;
import com.google.crypto.tink.StreamingAead;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;

/** An encrypted file, produced as it is read: the length of its encrypted key, that key, the ciphertext, and their SHA-256. */
final class EncryptingStream extends InputStream {

    private static final int PIECE_BYTES = 1 << 16;

    private final InputStream content;
    private final ByteArrayOutputStream produced = new ByteArrayOutputStream();
    private final HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), produced);
    private final OutputStream cipher;
    private ByteArrayInputStream ready = new ByteArrayInputStream(new byte[0]);
    private boolean ended;

    EncryptingStream(byte[] encryptedKey, StreamingAead key, byte[] name, InputStream content)
            throws IOException, GeneralSecurityException {
        this.content = content;
        hashed.write(Ints.toByteArray(encryptedKey.length));
        hashed.write(encryptedKey);
        cipher = key.newEncryptingStream(hashed, name);
    }

    @Override
    public int read() throws IOException {
        fill();
        return ready.read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        fill();
        return length == 0 ? 0 : ready.read(target, offset, length);
    }

    private void fill() throws IOException {
        while (ready.available() == 0 && !ended) {
            byte[] piece = content.readNBytes(PIECE_BYTES);
            cipher.write(piece);
            if (piece.length < PIECE_BYTES) {
                ended = true;
                cipher.close();
                produced.write(hashed.hash().asBytes());
            }
            ready = new ByteArrayInputStream(produced.toByteArray());
            produced.reset();
        }
    }
}
