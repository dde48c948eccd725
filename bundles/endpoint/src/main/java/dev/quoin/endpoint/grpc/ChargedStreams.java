package dev.quoin.endpoint.grpc;

import dev.quoin.api.memory.Account;
import dev.quoin.calls.CallKind;
import dev.quoin.calls.CallMemory;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ReceiveWindows;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the gRPC streams of one connection to the memory budget, whichever service they call, and ends those whose
 * clients make no progress. It wraps grpc-java's frame listener, which limits neither the number of streams nor their
 * bytes or time. Confined to the connection's event loop.
 */
final class ChargedStreams extends Http2FrameListenerDecorator {
    static final int TICK_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ChargedStreams.class);
    private static final int HEADER_OVERHEAD_BYTES = 16;

    final Http2ConnectionHandler handler;
    final TransferLimits limits;
    final ServiceTable services;
    final int messageBytesMax;
    final ReceiveWindows windows;
    private final Channel channel;
    private final Account account;
    private final Http2Connection.PropertyKey key;
    private @Nullable CallMemory newCall;
    private boolean ticking;

    /** Bytes that the client has read since the last tick, on any stream. */
    private long read;

    /** Bytes that the client has sent since the last tick, on any stream. */
    private long received;

    private ChargedStreams(
            Http2ConnectionHandler handler,
            Channel channel,
            TransferLimits limits,
            ServiceTable services,
            int messageBytesMax) {
        super(handler.decoder().frameListener());
        this.handler = handler;
        this.channel = channel;
        this.limits = limits;
        this.services = services;
        this.messageBytesMax = messageBytesMax;
        this.windows = ReceiveWindows.of(channel, handler, limits);
        this.account = limits.account(channel);
        this.key = handler.connection().newKey();
    }

    static ChargedStreams install(
            Http2ConnectionHandler handler,
            Channel channel,
            TransferLimits limits,
            ServiceTable services,
            int messageBytesMax) {
        ChargedStreams streams = new ChargedStreams(handler, channel, limits, services, messageBytesMax);
        handler.decoder().frameListener(streams);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                ChargedStream charged = stream.removeProperty(streams.key);
                if (charged != null) {
                    charged.closed();
                }
            }
        });
        return streams;
    }

    /** The memory of the call that grpc-java is creating. */
    @Nullable
    CallMemory ofNewCall() {
        return newCall;
    }

    /** grpc-java's own listener. */
    Http2FrameListener grpc() {
        return listener;
    }

    @Nullable
    ChargedStream find(int id) {
        Http2Stream stream = handler.connection().stream(id);
        return stream == null ? null : stream.getProperty(key);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        super.onSettingsRead(ctx, settings);
        windows.keepOpen();
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        super.onSettingsAckRead(ctx);
        windows.settingsAcknowledged();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        ChargedStream known = find(id);
        if (known != null) {
            // Trailers, which are not passed to grpc-java.
            known.data(Unpooled.EMPTY_BUFFER, last);
            return;
        }
        Http2Stream stream = handler.connection().stream(id);
        CallKind kind = services.kind(String.valueOf(headers.path()));
        CallMemory memory = new CallMemory(account, kind);
        ChargedStream charged = new ChargedStream(this, ctx, stream, kind, memory);
        stream.setProperty(key, charged);
        if (!charged.admit(size(headers))) {
            return;
        }
        watch();
        newCall = memory;
        try {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
        } finally {
            newCall = null;
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        ChargedStream charged = find(id);
        if (charged == null) {
            return super.onDataRead(ctx, id, data, padding, last);
        }
        watch();
        received += data.readableBytes();
        charged.data(data, last);
        windows.keepOpen();
        // grpc-java opens the window when it has taken the bytes, and Netty when the stream closes.
        return padding;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
        ChargedStream charged = id == 0 ? null : find(id);
        if (charged != null) {
            charged.progressed(increment);
        }
        read(increment);
        super.onWindowUpdateRead(ctx, id, increment);
    }

    /** Records that the client has read bytes, on any stream. */
    void read(long bytes) {
        read += bytes;
    }

    /** Checks the streams for stalls every second, until none of them waits for the client. */
    @SuppressWarnings("FutureReturnValueIgnored") // a tick reports its own failure
    void watch() {
        if (!ticking && !channel.eventLoop().isShuttingDown()) {
            ticking = true;
            channel.eventLoop().schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Time is counted in ticks, not read from a clock, so that a pause of this process is not taken for a stall. */
    private void tick() {
        ticking = false;
        long connectionRead = read;
        long connectionReceived = received;
        read = 0;
        received = 0;
        boolean isShort = limits.budget().isShort();
        try {
            handler.connection().forEachActiveStream(stream -> {
                ChargedStream charged = stream.getProperty(key);
                if (charged != null && charged.tick(isShort, connectionRead, connectionReceived)) {
                    watch();
                }
                return true;
            });
        } catch (Http2Exception e) {
            channel.pipeline().fireExceptionCaught(e);
        } catch (RuntimeException e) {
            // Its streams might never be checked again, and would keep their memory.
            LOG.warn("failed to check the streams of {}; closing the connection", channel.remoteAddress(), e);
            // From the head of the pipeline, because the HTTP/2 handler would wait for the streams to end.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var unused = first == null ? channel.close() : first.close();
        }
    }

    private static long size(Http2Headers headers) {
        long bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return bytes;
    }
}
