package dev.quoin.endpoint.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.charset.StandardCharsets;

/**
 * Counts the refusals that Netty and grpc-java make themselves, by what they send: neither has a callback for them. It precedes
 * the HTTP/2 handler in the pipeline.
 */
public final class Http2Events extends ChannelOutboundHandlerAdapter {
    private static final int RESET_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH + Integer.BYTES;
    private static final int RESET_LENGTH_AND_TYPE = Integer.BYTES << 8 | Http2FrameTypes.RST_STREAM;

    private final Http2Connection connection;
    private final ListenerMeters meters;

    public Http2Events(Http2Connection connection, ListenerMeters meters) {
        this.connection = connection;
        this.meters = meters;
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onGoAwaySent(int lastStreamId, long errorCode, ByteBuf debugData) {
                String reason = debugData.toString(StandardCharsets.US_ASCII);
                if (errorCode == Http2Error.ENHANCE_YOUR_CALM.code()) {
                    meters.refused(reason.equals("too_many_pings") ? Limit.PINGS : Limit.CONTROL_FRAMES);
                } else if (reason.startsWith("Header size exceeded")) {
                    meters.refused(Limit.HEADER_SIZE);
                }
            }
        });
    }

    /** Makes a stop wait for the second GOAWAY, which is sent once the client has seen the first (RFC 9113, section 6.8). */
    public static void drainUntilGoAway(Http2Connection connection, Channel channel, Drain drain) {
        Drain.Entry accepting = drain.connection();
        var unused = channel.closeFuture().addListener(closed -> accepting.end());
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onGoAwaySent(int lastStreamId, long errorCode, ByteBuf debugData) {
                if (lastStreamId < Integer.MAX_VALUE) {
                    accepting.end();
                }
            }
        });
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf frame
                && frame.readableBytes() == RESET_BYTES
                && frame.getInt(frame.readerIndex()) == RESET_LENGTH_AND_TYPE) {
            countReset(
                    frame.getInt(frame.writerIndex() - 2 * Integer.BYTES),
                    frame.getInt(frame.writerIndex() - Integer.BYTES));
        }
        var unused = ctx.write(message, promise);
    }

    private void countReset(int id, int error) {
        Http2Stream stream = connection.stream(id);
        if (error == Http2Error.REFUSED_STREAM.code()) {
            meters.refused(Limit.STREAMS);
        } else if (error == Http2Error.PROTOCOL_ERROR.code()
                && stream != null
                && stream.isHeadersSent()
                && stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE) {
            // Netty creates a half-closed stream only to send status 431, and then resets it.
            meters.refused(Limit.HEADER_SIZE);
        }
    }
}
