package dev.quoin.endpoint.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/**
 * The flow-control windows of one HTTP/2 connection. While its requests wait for memory, all its streams get a narrow window, so
 * that a waiting request holds little. A request that is charged gets a window for all of it. Confined to the event loop.
 *
 * <p>The narrow window is 1 KiB.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the connection
public final class ReceiveWindows {
    /** Enough for the length of a message, and for all of a small one. */
    private static final int NARROW_BYTES = 1 << 10;

    private static final int CHECK_MILLIS = 1_000;
    private static final AttributeKey<ReceiveWindows> KEY = AttributeKey.valueOf("quoin-receive-windows");

    private final Http2ConnectionHandler handler;
    private final TransferLimits limits;

    /** The bytes that {@link #keepOpen} has added to the connection's window. */
    private int added;

    private int waiting;

    /** The streams' window before it was first narrowed; 0 until then. */
    private int usualBytes;

    private boolean narrow;

    private ReceiveWindows(Http2ConnectionHandler handler, TransferLimits limits) {
        this.handler = handler;
        this.limits = limits;
    }

    /** The one instance of a connection, which gRPC and HTTP share. */
    public static ReceiveWindows of(Channel channel, Http2ConnectionHandler handler, TransferLimits limits) {
        ReceiveWindows windows = channel.attr(KEY).get();
        if (windows == null) {
            windows = new ReceiveWindows(handler, limits);
            channel.attr(KEY).set(windows);
        }
        return windows;
    }

    public boolean isNarrow() {
        return narrow;
    }

    /** How many bytes a client may send on a stream that is not being read. */
    public int streamBytes() {
        return narrow ? NARROW_BYTES : flow().initialWindowSize();
    }

    /** Whether a stream's window lets the client send. */
    public boolean isOpen(Http2Stream stream) {
        return flow().windowSize(stream) > 0;
    }

    /** The bytes that have arrived on a stream and still take up its window. */
    public int unread(Http2Stream stream) {
        return flow().unconsumedBytes(stream);
    }

    /**
     * Enlarges the connection's window by the bytes that its streams have left unread, so that a waiting stream blocks
     * no other. Netty renews a window when half of it has been read, so unread bytes are added twice.
     */
    public void keepOpen() throws Http2Exception {
        Http2Stream connection = handler.connection().connectionStream();
        long wanted = limits.connectionWindowBytes() + 2L * flow().unconsumedBytes(connection);
        int change = (int) Math.min(wanted, Integer.MAX_VALUE / 2) - added;
        if (Math.abs(change) > limits.windowBytes()) {
            added += change;
            flow().incrementWindowSize(connection, change);
        }
    }

    /**
     * Renews every stream's window after the client has acknowledged new settings. A narrowed window may now be
     * negative, so the client sends no data, and Netty renews a window only when data arrives.
     */
    public void settingsAcknowledged() throws Http2Exception {
        if (usualBytes > 0) {
            handler.connection().forEachActiveStream(stream -> {
                change(stream, 0);
                return true;
            });
        }
    }

    public void change(Http2Stream stream, int bytes) throws Http2Exception {
        if (stream.state().remoteSideOpen()) {
            flow().incrementWindowSize(stream, bytes);
        }
    }

    /** Narrows the windows because a stream begins to wait for memory. {@link #waitEnded} must follow. */
    public void waitBegan(ChannelHandlerContext ctx) {
        waiting++;
        if (!narrow) {
            usualBytes = Math.max(usualBytes, flow().initialWindowSize());
            narrow = true;
            announce(ctx, NARROW_BYTES);
            checkLater(ctx);
        }
    }

    public void waitEnded() {
        waiting--;
    }

    private void checkLater(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive() && !ctx.executor().isShuttingDown()) {
            ctx.executor().schedule(() -> check(ctx), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check(ChannelHandlerContext ctx) {
        if (waiting > 0 || limits.budget().isShort()) {
            checkLater(ctx);
        } else if (ctx.channel().isActive()) {
            narrow = false;
            announce(ctx, usualBytes);
            handler.flush(ctx);
        }
    }

    private void announce(ChannelHandlerContext ctx, int bytes) {
        handler.encoder().writeSettings(ctx, new Http2Settings().initialWindowSize(bytes), ctx.newPromise());
    }

    private Http2LocalFlowController flow() {
        return handler.decoder().flowController();
    }
}
