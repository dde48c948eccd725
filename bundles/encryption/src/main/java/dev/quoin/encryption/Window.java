package dev.quoin.encryption;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A buffered range of a stored file, so that small frames do not cost one read each. One thread at a time. */
final class Window {

    static final int BYTES_MAX = 64 << 10;

    private static final byte[] ZEROS = new byte[BYTES_MAX];

    private final DiskFile file;
    private byte[] array = {};
    private ByteBuffer buffer = ByteBuffer.wrap(array);
    private long start;
    private int length;

    Window(DiskFile file) {
        this.file = file;
    }

    /** Reads until the empty buffer is full or the file ends, and returns the number of bytes. */
    static int readFully(DiskFile file, ByteBuffer target, long offset) throws IOException {
        while (target.hasRemaining() && file.read(target, offset + target.position()) > 0) {
            // A read may give less than was asked for.
        }
        return target.position();
    }

    /** Returns up to {@link #BYTES_MAX} zeros, which must not be changed. */
    static ByteBuffer zeros(long wanted) {
        return ByteBuffer.wrap(ZEROS, 0, (int) Math.min(wanted, BYTES_MAX));
    }

    /**
     * Buffers the bytes from an offset on, and returns how many of them the file has.
     *
     * @param ahead how many bytes to read if the file must be read at all
     */
    int load(long offset, int bytes, long ahead) throws IOException {
        if (offset < start || offset + bytes > start + length) {
            int wanted = (int) Math.max(bytes, Math.min(ahead, BYTES_MAX));
            if (buffer.capacity() < wanted) {
                array = new byte[wanted];
                buffer = ByteBuffer.wrap(array);
            }
            start = offset;
            length = 0;
            length = readFully(file, buffer.clear().limit(wanted), offset);
        }
        return (int) Math.min(bytes, start + length - offset);
    }

    /** Drops the buffered bytes, because the file may have changed. */
    void forget() {
        length = 0;
    }

    ByteBuffer buffer() {
        return buffer;
    }

    byte[] bytes() {
        return array;
    }

    /** Returns the place of a loaded byte in the {@link #buffer}. */
    int index(long offset) {
        return (int) (offset - start);
    }

    /** Returns the number of zeros with which a loaded range begins. */
    int leadingZeros(long offset, int bytes) {
        int mismatch = Arrays.mismatch(array, index(offset), index(offset) + bytes, ZEROS, 0, bytes);
        return mismatch < 0 ? bytes : mismatch;
    }
}
