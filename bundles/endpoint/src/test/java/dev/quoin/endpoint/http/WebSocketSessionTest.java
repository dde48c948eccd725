package dev.quoin.endpoint.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameMaskGenerator;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Frames on an embedded channel, against Netty's encoder and decoder. */
final class WebSocketSessionTest {
    private static final String UPGRADE = """
            GET /echo HTTP/1.1\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: a2V5\r
            \r
            """;

    @Test
    void aClientThatReadsNoPongIsNotReadAndGetsTheLatest() {
        try (Connection connection = new Connection()) {
            connection.reading = false;
            long before = connection.limits.budget().used();
            for (int i = 0; i < 1_000; i++) {
                connection.send(encode(new PingWebSocketFrame(Unpooled.copyInt(i))));
            }
            assertThat(connection.channel.config().isAutoRead()).isFalse();
            assertThat(connection.limits.budget().used()).isEqualTo(before + 6);
            connection.read();
            assertThat(connection.frames()).containsExactly("pong 00000000", "pong 000003e7");
            assertThat(connection.channel.config().isAutoRead()).isTrue();
        }
    }

    @Seeded
    void echoesMessagesWhereverTheyAreCutAndSurvivesDamage(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 30; round++) {
            List<String> expected = new ArrayList<>();
            byte[] valid = conversation(random, expected);
            try (Connection connection = new Connection()) {
                connection.sendInPieces(valid, random);
                assertThat(connection.frames()).isEqualTo(expected);
            }
            try (Connection connection = new Connection()) {
                connection.sendInPieces(Fuzz.mutate(random, valid), random);
                // A violation gets a close frame with its status. An unexpected exception would drop the connection.
                List<String> frames = connection.frames();
                assertThat(connection.channel.isOpen() || frames.stream().anyMatch(frame -> frame.startsWith("close")))
                        .isTrue();
                assertThat(frames).doesNotContain("close 03f3");
            }
        }
    }

    /** Fragmented messages with pings in between. Adds the frames that they are answered with. */
    private static byte[] conversation(Random random, List<String> answers) {
        ByteArrayOutputStream wire = new ByteArrayOutputStream();
        for (int messages = 1 + random.nextInt(3); messages > 0; messages--) {
            StringBuilder whole = new StringBuilder("binary ");
            int fragments = 1 + random.nextInt(3);
            for (int i = 0; i < fragments; i++) {
                if (random.nextInt(3) == 0) {
                    byte[] ping = Fuzz.bytes(random, 8);
                    wire.writeBytes(encode(new PingWebSocketFrame(Unpooled.wrappedBuffer(ping))));
                    answers.add("pong " + HexFormat.of().formatHex(ping));
                }
                byte[] part = Fuzz.bytes(random, random.nextInt(100) == 0 ? 80_000 : random.nextInt(4) == 0 ? 300 : 4);
                whole.append(HexFormat.of().formatHex(part));
                ByteBuf payload = Unpooled.wrappedBuffer(part);
                boolean last = i == fragments - 1;
                wire.writeBytes(encode(
                        i == 0
                                ? new BinaryWebSocketFrame(last, 0, payload)
                                : new ContinuationWebSocketFrame(last, 0, payload)));
            }
            answers.add(whole.toString());
        }
        return wire.toByteArray();
    }

    private static byte[] encode(WebSocketFrame frame) {
        EmbeddedChannel encoder =
                new EmbeddedChannel(new WebSocket13FrameEncoder((WebSocketFrameMaskGenerator) () -> 0x12345678));
        encoder.writeOutbound(frame);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuf part = encoder.readOutbound(); part != null; part = encoder.readOutbound()) {
            bytes.writeBytes(ByteBufUtil.getBytes(part));
            part.release();
        }
        return bytes.toByteArray();
    }

    /** An upgraded connection to a handler that echoes. A write is complete when the client has read it. */
    private static final class Connection extends ChannelOutboundHandlerAdapter
            implements WebSocket.Listener, AutoCloseable {
        private final TransferLimits limits = TransferLimits.clients(1 << 20, new MemoryBudget(64 << 20));
        private final EmbeddedChannel channel = new EmbeddedChannel(this);
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private final List<ChannelPromise> unread = new ArrayList<>();
        private final List<WebSocket> socket = new ArrayList<>();
        private boolean reading = true;
        private int closings;

        Connection() {
            PathTable paths = new PathTable(new ReadinessGate(() -> null, () -> null));
            paths.add(
                    (request, responder) -> socket.add(responder.upgrade(Map.of(), this)),
                    new CallScope(),
                    List.of("/echo"),
                    Set.of("client"));
            new HttpPipeline(new HttpSite("client", paths, AccessRules.PEERS, limits, new HttpDate(() -> 0)))
                    .addHttp1(channel.pipeline(), null);
            send(UPGRADE.getBytes(ISO_8859_1));
            assertThat(received.toString(ISO_8859_1)).startsWith("HTTP/1.1 101 ");
            received.reset();
        }

        @Override
        public boolean message(byte[] bytes, Runnable resume) {
            socket.get(0).sendBinary(bytes);
            return true;
        }

        @Override
        public void closed() {
            closings++;
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            received.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
            ((ByteBuf) message).release();
            unread.add(promise);
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            while (reading && !unread.isEmpty()) {
                unread.remove(0).trySuccess();
            }
        }

        void read() {
            reading = true;
            channel.flush();
            channel.runPendingTasks();
        }

        void send(byte[] bytes) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        }

        void sendInPieces(byte[] bytes, Random random) {
            int at = 0;
            while (at < bytes.length && channel.isOpen()) {
                int to = Math.min(bytes.length, at + 1 + random.nextInt(bytes.length));
                send(Arrays.copyOfRange(bytes, at, to));
                at = to;
            }
        }

        List<String> frames() {
            EmbeddedChannel decoder = new EmbeddedChannel(new WebSocket13FrameDecoder(false, false, 1 << 20));
            decoder.writeInbound(Unpooled.wrappedBuffer(received.toByteArray()));
            List<String> frames = new ArrayList<>();
            for (WebSocketFrame frame = decoder.readInbound(); frame != null; frame = decoder.readInbound()) {
                String type = frame instanceof PongWebSocketFrame
                        ? "pong "
                        : frame instanceof CloseWebSocketFrame ? "close " : "binary ";
                frames.add(type + ByteBufUtil.hexDump(frame.content()));
                frame.release();
            }
            return frames;
        }

        @Override
        public void close() {
            if (channel.isOpen()) {
                var unused = channel.pipeline().firstContext().close();
            }
            channel.runPendingTasks();
            assertThat(closings).isEqualTo(1);
            assertThat(limits.budget().used()).isZero();
        }
    }
}
