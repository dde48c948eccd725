package dev.quoin.lib.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits for the reader of a pipe, a socket or a terminal, even if the descriptor has {@code O_NONBLOCK}. Any process that shares the
 * descriptor can set that flag. A stream then fails without saying how much it has written, whereas a channel returns the number.
 *
 * <p>An interrupt would close the channel, so only the thread of a {@link LineQueue} may write.
 */
final class BlockingOutput implements LineWriter.Output {
    private static final int BUFFER_BYTES = 16 << 10;

    /** A file's channel cannot be selected, so it is polled, with a delay that doubles. */
    private static final long DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final WritableByteChannel channel;

    /** Allocated once, so that a member that has used up its direct memory can still log. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    BlockingOutput(WritableByteChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        for (int at = 0; at < bytes.length; at += BUFFER_BYTES) {
            buffer.clear()
                    .put(bytes, at, Math.min(BUFFER_BYTES, bytes.length - at))
                    .flip();
            long delay = DELAY_NANOS_MIN;
            while (buffer.hasRemaining()) {
                if (channel.write(buffer) == 0) {
                    LockSupport.parkNanos(delay);
                    delay = Math.min(2 * delay, DELAY_NANOS_MAX);
                }
            }
        }
    }
}
