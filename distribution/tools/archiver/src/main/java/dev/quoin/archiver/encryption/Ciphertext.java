package dev.quoin.archiver.encryption;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import org.jspecify.annotations.Nullable;

/** An encrypted file without the SHA-256 at its end. It records a failure of the store, which Tink reports like damage. */
final class Ciphertext extends InputStream {

    private static final int DIGEST_BYTES = 32;

    private final PushbackInputStream stored;
    private @Nullable IOException failure;

    Ciphertext(InputStream stored) {
        this.stored = new PushbackInputStream(stored, DIGEST_BYTES);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        byte[] ahead = new byte[length + DIGEST_BYTES];
        int read;
        try {
            read = stored.readNBytes(ahead, 0, ahead.length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        int count = Math.max(0, read - DIGEST_BYTES);
        stored.unread(ahead, count, read - count);
        System.arraycopy(ahead, 0, target, offset, count);
        return count == 0 && length > 0 ? -1 : count;
    }

    void throwIfStoreFailed() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }
}
