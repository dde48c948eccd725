package dev.quoin.os;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

/** Waits for the writer of a pipe, a socket or a terminal, as {@link BlockingOutput} waits for the reader. */
public final class BlockingInput extends InputStream {
    private final ReadableByteChannel channel;

    BlockingInput(ReadableByteChannel channel) {
        this.channel = channel;
    }

    public static BlockingInput of(FileDescriptor descriptor) {
        return new BlockingInput(new FileInputStream(descriptor).getChannel());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        return length == 0 ? 0 : ChannelPolling.transfer(() -> channel.read(ByteBuffer.wrap(bytes, offset, length)));
    }
}
