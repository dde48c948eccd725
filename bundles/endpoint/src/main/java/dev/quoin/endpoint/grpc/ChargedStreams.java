package dev.quoin.endpoint.grpc;

import dev.quoin.api.memory.Account;
import dev.quoin.calls.CallKind;
import dev.quoin.calls.CallMemory;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ReceiveWindows;
import dev.quoin.endpoint.connection.Spool;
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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the gRPC streams of one connection to the memory budget, whichever service they call, and ends those whose
 * clients make no progress. It wraps grpc-java's frame listener, which limits neither the number of streams nor their
 * bytes or time. Confined to the connection's event loop.
 *
 * <p>nginx hides how fast a client reads. While memory is short, a client behind nginx must therefore read a large
 * response at about 25 kB/s, or 300 kB/s while other responses wait. A slower one gets {@code INTERNAL}, after which
 * etcd's Go client resumes its watch.
 */
final class ChargedStreams extends Http2FrameListenerDecorator {
    static final int TICK_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ChargedStreams.class);
    private static final int HEADER_OVERHEAD_BYTES = 16;

    /** A stall of this many ticks marks the connection as blocked for as many more. The stalled call has not timed out by then. */
    private static final int BLOCKED_TICKS = 3;

    /** The streaming calls that end by themselves, so that a graceful stop waits for them. */
    private static final Set<String> FINITE_STREAMS =
            Set.of("/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.KV/RangeStream");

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

    /** The stream that last got a part of a charged message, and when. */
    private @Nullable ChargedStream receiving;

    private long receivingNanos;
    private long blockedUntilNanos = System.nanoTime();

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
                    if (charged.equals(streams.receiving)) {
                        streams.receiving = null;
                    }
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
        String path = String.valueOf(headers.path());
        CallKind kind = services.kind(path);
        boolean finite = !kind.lasting() || FINITE_STREAMS.contains(path);
        CallMemory memory = new CallMemory(account, kind);
        ChargedStream charged = new ChargedStream(
                this, ctx, stream, kind, memory, finite ? limits.drain().request() : null);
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

    boolean hasSendWindow(Http2Stream stream) {
        return handler.encoder().flowController().windowSize(stream) > 0;
    }

    /** nginx opens its windows fully, so that only the socket holds a response back, and no window update shows its progress. */
    boolean excusesFullSocket(int excusedTicks) {
        return hasSendWindow(handler.connection().connectionStream()) && limits.excusesFullSocket(excusedTicks);
    }

    void receiving(ChargedStream stream) {
        receiving = stream;
        receivingNanos = System.nanoTime();
    }

    /** Detects the usual stall behind a proxy sooner than the ticks do: no charged message of the connection makes progress. */
    void checkSilence() {
        if (receiving != null
                && System.nanoTime() - receivingNanos > TimeUnit.MILLISECONDS.toNanos(Spool.POLL_MILLIS)
                && receiving.awaitsRestOfMessage()) {
            limits.spool().transferStalled();
        }
    }

    /** Records that a call has made no progress for so many ticks. */
    void stalled(int ticks) {
        limits.spool().transferStalled();
        if (ticks == BLOCKED_TICKS) {
            blockedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos((long) BLOCKED_TICKS * TICK_MILLIS);
        }
    }

    /** Whether the calls that are held back have probably stalled the others for seconds. */
    boolean isBlocked() {
        return System.nanoTime() - blockedUntilNanos < 0 && limits.spool().isNeeded();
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
        boolean delayed = limits.delays().isRecent(channel);
        read = 0;
        received = 0;
        boolean isShort = limits.budget().isShort();
        try {
            handler.connection().forEachActiveStream(stream -> {
                ChargedStream charged = stream.getProperty(key);
                if (charged != null && charged.tick(isShort, connectionRead, connectionReceived, delayed)) {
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
