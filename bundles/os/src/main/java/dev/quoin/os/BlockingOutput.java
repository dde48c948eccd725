package dev.quoin.os;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * Waits for the reader of a pipe, a socket or a terminal, even if the descriptor has {@code O_NONBLOCK}. Any process that shares the
 * descriptor can set that flag. A stream then fails without saying how much it has written, whereas a channel returns the number.
 *
 * <p>An interrupt during a write closes the channel.
 */
public final class BlockingOutput extends OutputStream {
    private static final int BUFFER_BYTES = 16 << 10;

    private final WritableByteChannel channel;

    /** Allocated once, so that a member that has used up its direct memory can still log. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    public BlockingOutput(WritableByteChannel channel) {
        this.channel = channel;
    }

    public static BlockingOutput of(FileDescriptor descriptor) {
        return new BlockingOutput(new FileOutputStream(descriptor).getChannel());
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = 0; at < length; at += BUFFER_BYTES) {
            buffer.clear()
                    .put(bytes, offset + at, Math.min(BUFFER_BYTES, length - at))
                    .flip();
            while (buffer.hasRemaining()) {
                ChannelPolling.transfer(() -> channel.write(buffer));
            }
        }
    }
}
