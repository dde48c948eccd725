package dev.quoin.benchmark;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** A closed loop of puts or linearizable ranges through the JSON gateway: one HTTP/1.1 connection for each client. */
record GatewayOperation(String name, boolean puts, int clients, long requests, long keys) implements Operation {

    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final String VALUE = Base64.getEncoder().encodeToString(new byte[Requests.VALUE_BYTES]);

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            Round round = new Round(this);
            Bootstrap bootstrap =
                    new Bootstrap().group(loop).channel(NioSocketChannel.class).handler(round);
            double cpuBefore = server.cpuSeconds();
            long begun = System.nanoTime();
            for (int i = 0; i < clients; i++) {
                bootstrap.connect("127.0.0.1", server.port()).sync();
            }
            Histogram latencies = round.finished.get();
            return Figures.of(requests, (System.nanoTime() - begun) / 1e9, server.cpuSeconds() - cpuBefore, latencies);
        } catch (ExecutionException e) {
            throw new IOException("a request to the gateway failed", e.getCause());
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private byte[] request(long number) {
        byte[] key =
                ByteBuffer.allocate(Long.BYTES).putLong(number * 7919 % keys).array();
        String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(key) + (puts ? "\",\"value\":\"" + VALUE : "")
                + "\"}";
        return ("POST /v3/kv/" + (puts ? "put" : "range") + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body)
                .getBytes(US_ASCII);
    }

    /** What the clients share; all of them run on one event loop. */
    private static final class Round extends ChannelInitializer<Channel> {
        final GatewayOperation operation;
        final CompletableFuture<Histogram> finished = new CompletableFuture<>();
        final Histogram latencies = new Histogram(3);
        long sent;

        Round(GatewayOperation operation) {
            this.operation = operation;
        }

        @Override
        protected void initChannel(Channel channel) {
            channel.pipeline()
                    .addLast(new HttpResponseDecoder(), new HttpObjectAggregator(RESPONSE_BYTES_MAX), new Client(this));
        }
    }

    private static final class Client extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final Round round;
        private long sentAt;

        Client(Round round) {
            this.round = round;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            next(context);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) throws IOException {
            if (response.status().code() != 200) {
                throw new IOException(
                        response.status() + " " + response.content().toString(US_ASCII));
            }
            round.latencies.recordValue(System.nanoTime() - sentAt);
            if (round.latencies.getTotalCount() == round.operation.requests()) {
                round.finished.complete(round.latencies);
            }
            next(context);
        }

        private void next(ChannelHandlerContext context) {
            if (round.sent < round.operation.requests()) {
                sentAt = System.nanoTime();
                var unused = context.writeAndFlush(Unpooled.wrappedBuffer(round.operation.request(round.sent++)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            round.finished.completeExceptionally(new IOException("the server closed a connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            round.finished.completeExceptionally(cause);
        }
    }
}
