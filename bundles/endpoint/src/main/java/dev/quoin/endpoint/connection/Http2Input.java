package dev.quoin.endpoint.connection;

import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Bounds what an HTTP/2 connection holds outside its streams. It charges a header block until its last frame has come,
 * and stops reading from a client that does not read the answers to its frames, which it charges too.
 * It precedes the HTTP/2 decoder in the pipeline.
 */
public final class Http2Input extends ChannelInboundHandlerAdapter {
    private static final int PREFACE_BYTES =
            Http2CodecUtil.connectionPrefaceBuf().readableBytes();

    /** DATA frames are written only while the socket takes them, so this many unsent bytes are headers and control frames. */
    private static final int UNSENT_BYTES_MAX = 256 << 10;

    private final Charge headerBlock;
    private final Charge unsent;
    private final ListenerMeters meters;

    /** What is left of the preface, or of a frame's payload. */
    private int skipped = PREFACE_BYTES;

    private int headerSeen;
    private boolean endsBlock;

    /** Length, type and flags of the frame whose header is being read. */
    private long header;

    public Http2Input(Charge headerBlock, ListenerMeters meters) {
        this.unsent = headerBlock.child(Charge.Kind.LASTING);
        this.meters = meters;
        this.headerBlock = headerBlock;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf bytes && !scan(bytes)) {
            Refusals.reason(headerBlock, 0);
            bytes.release();
            var unused = ctx.close();
            return;
        }
        ctx.fireChannelRead(message);
        if (ctx.channel().isActive() && ctx.channel().bytesBeforeWritable() > UNSENT_BYTES_MAX) {
            ctx.channel().config().setAutoRead(false);
            if (!unsent.trySet(ctx.channel().bytesBeforeWritable())) {
                meters.refused(Limit.CONTROL_FRAMES);
                // From the head of the pipeline, because TLS would first wait for the unsent bytes.
                var unused = ctx.pipeline().firstContext().close();
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            unsent.set(0);
            ctx.channel().config().setAutoRead(true);
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        headerBlock.close();
    }

    private boolean scan(ByteBuf bytes) {
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
            if (skipped > 0) {
                int taken = Math.min(skipped, bytes.writerIndex() - at);
                skipped -= taken;
                at += taken;
                releaseEndedBlock();
                continue;
            }
            // The last four bytes are the stream's ID.
            if (headerSeen < Http2CodecUtil.FRAME_HEADER_LENGTH - Integer.BYTES) {
                header = header << 8 | bytes.getUnsignedByte(at);
            }
            at++;
            if (++headerSeen == Http2CodecUtil.FRAME_HEADER_LENGTH && !frameBegins()) {
                return false;
            }
            releaseEndedBlock();
        }
        return true;
    }

    private void releaseEndedBlock() {
        if (endsBlock && skipped == 0) {
            endsBlock = false;
            headerBlock.set(0);
        }
    }

    private boolean frameBegins() {
        int type = (int) (header >> 8) & 0xff;
        boolean last = (header & Http2Flags.END_HEADERS) != 0;
        skipped = (int) (header >> 16);
        header = 0;
        headerSeen = 0;
        if (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION) {
            endsBlock = last && headerBlock.bytes() > 0;
            // The decoder's buffer grows by doubling.
            return last || headerBlock.tryExtend(2L * skipped);
        }
        return true;
    }
}
