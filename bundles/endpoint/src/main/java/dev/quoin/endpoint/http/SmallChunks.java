package dev.quoin.endpoint.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes a small chunk of an HTTP/1.1 body as one buffer. Netty's encoder writes the length, the data and the line end as three,
 * each with its own promise, which costs more than copying a Raft message does.
 */
final class SmallChunks {
    private static final int BYTES_MAX = 4 << 10;
    private static final int CRLF = '\r' << 8 | '\n';

    /** What is written here begins after the encoder. */
    private final ChannelHandlerContext encoder;

    private SmallChunks(ChannelHandlerContext encoder) {
        this.encoder = encoder;
    }

    /** Returns null if the connection has closed, and so has no handlers. */
    static @Nullable SmallChunks of(ChannelPipeline pipeline) {
        ChannelHandlerContext encoder = pipeline.context(HttpResponseEncoder.class);
        return encoder == null ? null : new SmallChunks(encoder);
    }

    /** An empty part does not fit, because an empty chunk would end the body. */
    static boolean fits(ByteBuf part) {
        return part.isReadable() && part.readableBytes() <= BYTES_MAX;
    }

    /** Writes a part that {@link #fits}, and releases it. */
    ChannelFuture write(ByteBuf part) {
        String length = Integer.toHexString(part.readableBytes());
        ByteBuf chunk;
        try {
            chunk = encoder.alloc().ioBuffer(length.length() + part.readableBytes() + 2 * Short.BYTES);
            chunk.writeCharSequence(length, StandardCharsets.US_ASCII);
            chunk.writeShort(CRLF).writeBytes(part).writeShort(CRLF);
        } catch (OutOfMemoryError e) {
            // As in the encoder, a lack of direct memory fails the write, which closes the connection.
            return encoder.newFailedFuture(e);
        } finally {
            part.release();
        }
        return encoder.write(chunk);
    }
}
