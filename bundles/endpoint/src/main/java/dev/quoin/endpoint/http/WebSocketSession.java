package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.StallTimer;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A WebSocket (RFC 6455) on an upgraded connection. Netty decodes the frames. Outgoing frames are the body of the response
 * 101, and so have a response's limits. What is not part of {@link WebSocket} runs on the event loop.
 */
final class WebSocketSession implements WebSocket {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketSession.class);
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int FINAL = 0x80;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PONG = 10;

    private final TransferLimits limits;
    private final Transport transport;
    private final ResponseQueue out;
    private final Listener listener;
    private final AtomicBoolean closeSent = new AtomicBoolean();
    /** The charge for the partial message and the undelivered ones. Each exists twice: as frames and as an array. */
    private final Charge incomplete;

    private final StallTimer timer;
    /** Whole messages of the last read that the listener has not taken yet. */
    private final Queue<byte[]> messages = new ArrayDeque<>();

    private ByteArrayOutputStream fragments = new ByteArrayOutputStream(0);
    /** The latest ping that waits for the previous pong to be sent. Section 5.5.3 allows answering only the latest. */
    private byte @Nullable [] unansweredPing;

    private long waitingBytes;
    private long progress;
    private boolean pongUnsent;
    private boolean paused = true;
    private boolean over;

    WebSocketSession(
            TransferLimits limits, Transport transport, ResponseQueue out, Charge incomplete, Listener listener) {
        this.limits = limits;
        this.transport = transport;
        this.out = out;
        this.listener = listener;
        this.incomplete = incomplete;
        this.timer = new StallTimer(transport.channel().eventLoop(), limits::currentStallMillis, () -> {
            limits.meters().refused(Limit.REQUEST_STALL);
            transport.abort();
        });
    }

    /** Adds the handshake's response headers and returns null, or returns why the request cannot be upgraded. */
    static @Nullable String handshake(HttpRequest request, HttpHeaders response) {
        HttpHeaders headers = request.headers();
        String key = headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY, "");
        if (request.protocolVersion().majorVersion() != 1
                || !request.method().equals(HttpMethod.GET)
                || !headers.containsValue(HttpHeaderNames.UPGRADE, "websocket", true)) {
            return "a WebSocket handshake is an HTTP/1.1 GET with the header Upgrade: websocket";
        }
        if (!headers.containsValue(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13", false) || key.isEmpty()) {
            return "a WebSocket handshake needs Sec-WebSocket-Version: 13 and a Sec-WebSocket-Key";
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1")
                    .digest((key + ACCEPT_SUFFIX).getBytes(StandardCharsets.US_ASCII));
            response.set("Upgrade", "websocket")
                    .set("Connection", "Upgrade")
                    .set("Sec-WebSocket-Accept", Base64.getEncoder().encodeToString(hash));
            return null;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-1", e);
        }
    }

    /** Replaces the HTTP codec. */
    void start(ChannelPipeline pipeline) {
        WebSocketDecoderConfig config = WebSocketDecoderConfig.newBuilder()
                .maxFramePayloadLength(limits.bodyBytesMax())
                .closeOnProtocolViolation(false)
                .build();
        pipeline.remove(HttpResponseEncoder.class);
        pipeline.replace(HttpRequestDecoder.class, null, new WebSocket13FrameDecoder(config));
        resume();
    }

    /** Closes the session after a failed handshake. May be called on any thread. */
    void refused() {
        closeSent.set(true);
        out.later(this::closed);
    }

    boolean paused() {
        return (paused || unansweredPing != null) && !over;
    }

    /** Called before the bytes of a read are decoded. */
    void received(int bytes) {
        if (over || closeSent.get()) {
            return;
        }
        progress += bytes;
        if (progress >= TransferLimits.PROGRESS_BYTES_MIN || !limits.budget().isShort()) {
            progress = 0;
            timer.restart();
        } else {
            timer.run(true);
        }
        if (!incomplete.tryExtend(2L * bytes)) {
            Refusals.reason(incomplete, 0);
            close(WebSocketCloseStatus.TRY_AGAIN_LATER);
        }
    }

    void frame(Object message) {
        if (!(message instanceof WebSocketFrame frame) || over || closeSent.get()) {
            return;
        }
        byte[] payload = ByteBufUtil.getBytes(frame.content());
        if (frame instanceof CloseWebSocketFrame) {
            close();
        } else if (frame instanceof PingWebSocketFrame) {
            unansweredPing = payload;
            pong();
        } else if (!(frame instanceof PongWebSocketFrame)) {
            fragment(payload, frame.isFinalFragment());
        }
        incomplete.set(2 * (fragments.size() + waitingBytes));
        timer.run(fragments.size() > 0);
    }

    /** Closes with the decoder's status if the client broke the protocol; returns whether it did. */
    boolean violated(Throwable cause) {
        if (cause instanceof CorruptedWebSocketFrameException violation) {
            if (violation.closeStatus().equals(WebSocketCloseStatus.MESSAGE_TOO_BIG)) {
                limits.meters().refused(Limit.REQUEST_SIZE);
            }
            close(violation.closeStatus());
            return true;
        }
        return false;
    }

    /** Called when the connection has closed. */
    void closed() {
        if (!over) {
            over = true;
            timer.cancel();
            incomplete.close();
            messages.clear();
            HttpExchange.runGuarded(listener::closed);
        }
    }

    @Override
    public boolean sendText(byte[] utf8) {
        return send(FINAL | TEXT, utf8);
    }

    @Override
    public boolean sendTextFragment(byte[] utf8, boolean first, boolean last) {
        return send((last ? FINAL : 0) | (first ? TEXT : CONTINUATION), utf8);
    }

    @Override
    public boolean sendBinary(byte[] bytes) {
        return send(FINAL | BINARY, bytes);
    }

    @Override
    public void onWritable(Runnable task) {
        out.onWritable(task);
    }

    @Override
    public boolean open() {
        return !closeSent.get() && !out.closed();
    }

    @Override
    public void close() {
        close(WebSocketCloseStatus.NORMAL_CLOSURE);
    }

    private void close(WebSocketCloseStatus status) {
        if (closeSent.compareAndSet(false, true)) {
            out.add(encode(FINAL | CLOSE, new byte[] {(byte) (status.code() >> 8), (byte) status.code()}), true);
        }
    }

    private void pong() {
        byte[] payload = unansweredPing;
        if (payload != null && !pongUnsent) {
            unansweredPing = null;
            if (!closeSent.get()) {
                pongUnsent = true;
                out.add(encode(FINAL | PONG, payload), this::pongSent);
            }
        }
    }

    private void pongSent() {
        pongUnsent = false;
        if (unansweredPing != null) {
            out.later(() -> {
                pong();
                transport.resumeReading();
            });
        }
    }

    private void fragment(byte[] payload, boolean last) {
        if ((long) fragments.size() + payload.length > limits.bodyBytesMax()) {
            limits.meters().refused(Limit.REQUEST_SIZE);
            close(WebSocketCloseStatus.MESSAGE_TOO_BIG);
            return;
        }
        fragments.writeBytes(payload);
        if (last) {
            waitingBytes += fragments.size();
            messages.add(fragments.toByteArray());
            fragments = new ByteArrayOutputStream(0);
            deliver();
        }
    }

    private void deliver() {
        SafeCaller.run(
                () -> {
                    while (!paused && !messages.isEmpty()) {
                        byte[] next = messages.remove();
                        waitingBytes -= next.length;
                        incomplete.add(-2L * next.length);
                        paused = !listener.message(next, this::resume);
                    }
                },
                e -> {
                    LOG.error("a WebSocket listener failed", e);
                    messages.clear();
                    close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR);
                });
    }

    private void resume() {
        out.later(() -> {
            paused = false;
            deliver();
            transport.resumeReading();
        });
    }

    private boolean send(int firstByte, byte[] payload) {
        return !closeSent.get() && out.add(encode(firstByte, payload), false);
    }

    /** Section 5.2; a server's frames are not masked. */
    private static ByteBuf encode(int firstByte, byte[] payload) {
        ByteBuf header = Unpooled.wrappedBuffer(new byte[10]).clear().writeByte(firstByte);
        if (payload.length < 126) {
            header.writeByte(payload.length);
        } else if (payload.length <= 0xffff) {
            header.writeByte(126).writeShort(payload.length);
        } else {
            header.writeByte(127).writeLong(payload.length);
        }
        return Unpooled.wrappedBuffer(header, Unpooled.wrappedBuffer(payload));
    }
}
