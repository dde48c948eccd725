package dev.quoin.api.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

/**
 * A channel that reads a {@link DiskFile} sequentially from its first byte. It is not thread-safe. Closing the channel
 * leaves the file open.
 */
public final class FileStart implements ReadableByteChannel {

    private final DiskFile file;
    private long position;
    private boolean closed;

    /** Creates a channel over an open file, which the caller must still close. */
    public FileStart(DiskFile file) {
        this.file = file;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int bytes = file.read(target, position);
        position += Math.max(bytes, 0);
        return bytes;
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public void close() {
        closed = true;
    }
}
