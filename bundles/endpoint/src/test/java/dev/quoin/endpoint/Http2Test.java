package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.calls.CallScope;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** HTTP handlers and gRPC on the streams of one HTTP/2 connection. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails shows as a missing response
final class Http2Test {
    private final MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final BlockingQueue<HttpResponder> polls = new LinkedBlockingQueue<>();
    private Running endpoint;
    private Channel connection;

    @BeforeEach
    void connect() throws Exception {
        endpoint = new Running(Map.of("host-whitelist", "allowed", "cors", "http://page"));
        endpoint.services.add(new HealthService(), new CallScope());
        route(
                "/echo",
                (request, responder) ->
                        responder.respond(200, Map.of("X-Host", request.header("host")), request.body()));
        route("/poll", (request, responder) -> polls.add(responder));
        connection = new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        Http2FrameCodecBuilder.forClient()
                                                .gracefulShutdownTimeoutMillis(0)
                                                .build(),
                                        new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                    }
                })
                .connect("127.0.0.1", endpoint.grpcPort())
                .sync()
                .channel();
    }

    @AfterEach
    void close() {
        loops.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly();
        endpoint.close();
    }

    @Test
    void grpcIsServedWhileAnHttpRequestWaitsOnTheSameConnection() throws Exception {
        Call poll = new Call(head("GET", "/poll"), true);
        HttpResponder waiting = nextPoll();
        Call check = new Call(
                head("POST", "/grpc.health.v1.Health/Check")
                        .set("content-type", "application/grpc")
                        .set("te", "trailers"),
                false);
        check.send(new byte[5], true);
        assertThat(check.body()).containsExactly(0, 0, 0, 0, 2, 8, 1);
        HttpResponder.HttpBody body = waiting.stream(200, Map.of());
        assertThat(poll.header(":status")).isEqualTo("200");
        body.write("late".getBytes(UTF_8));
        body.end();
        assertThat(poll.body()).asString(UTF_8).isEqualTo("late");
    }

    @Test
    void bodiesLargerThanTheWindowsGoBothWays() throws Exception {
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        Call call = new Call(head("POST", "/echo"), false).send(bytes, true);
        assertThat(call.body()).isEqualTo(bytes);
        assertThat(call.header("x-host")).isEqualTo("allowed:1");
    }

    @Test
    void anOversizedBodyIsRefusedAndTheConnectionGoesOn() throws Exception {
        assertThat(new Call(head("POST", "/echo"), false)
                        .send(new byte[5 << 20], true)
                        .header(":status"))
                .isEqualTo("413");
        assertThat(new Call(head("GET", "/echo"), true).header(":status")).isEqualTo("200");
    }

    @Test
    void corsAndTheHostWhitelistHold() throws Exception {
        Call preflight = new Call(head("OPTIONS", "/anything").set("origin", "http://page"), true);
        assertThat(preflight.header("access-control-allow-origin")).isEqualTo("http://page");
        assertThat(new Call(head("GET", "/echo").authority("other"), true).header(":status"))
                .isEqualTo("421");
    }

    @Test
    void aHandlerLearnsOfAResetStreamAndOfAClosedConnection() throws Exception {
        Call first = new Call(head("GET", "/poll"), true);
        CountDownLatch reset = new CountDownLatch(1);
        nextPoll().onDisconnect(reset::countDown);
        new Call(head("GET", "/poll"), true);
        CountDownLatch closed = new CountDownLatch(1);
        nextPoll().onDisconnect(closed::countDown);
        first.stream.close();
        assertThat(reset.await(60, SECONDS)).isTrue();
        assertThat(closed.getCount()).isOne();
        connection.close();
        assertThat(closed.await(60, SECONDS)).isTrue();
    }

    @Test
    void anHttpClientMayPingAsOftenAsItLikes() throws Exception {
        new Call(head("GET", "/echo"), true).body();
        for (int i = 0; i < 10; i++) {
            connection.writeAndFlush(new DefaultHttp2PingFrame(i));
        }
        assertThat(new Call(head("GET", "/echo"), true).header(":status")).isEqualTo("200");
    }

    @Test
    void anUploadThatPausesAfterEveryPartArrivesWhole() throws Exception {
        route("/count", new Counting());
        Call call = new Call(head("POST", "/count"), false).send(new byte[9 << 20], true);
        assertThat(call.body()).asString(UTF_8).isEqualTo(String.valueOf(9 << 20));
    }

    private HttpResponder nextPoll() throws InterruptedException {
        return Objects.requireNonNull(polls.poll(60, SECONDS), "no request arrived");
    }

    private void route(String path, HttpHandler handler) {
        endpoint.paths.add(handler, new CallScope(), List.of(path), Set.of("client"));
    }

    private static Http2Headers head(String method, String path) {
        return new DefaultHttp2Headers()
                .method(method)
                .path(path)
                .scheme("http")
                .authority("allowed:1");
    }

    private static final class Counting implements StreamingHttpHandler {
        @Override
        public boolean streams(HttpRequest head) {
            return true;
        }

        @Override
        public void handle(HttpRequest request, HttpResponder responder) {
            throw new AssertionError("not streamed");
        }

        @Override
        public HttpUpload begin(HttpRequest head, HttpResponder responder) {
            return new HttpUpload() {
                private long count;

                @Override
                public boolean part(byte[] bytes, Runnable resume) {
                    count += bytes.length;
                    resume.run();
                    return false;
                }

                @Override
                public void end() {
                    responder.respond(200, "text/plain", String.valueOf(count));
                }

                @Override
                public void aborted(Throwable cause) {}
            };
        }
    }

    private final class Call extends SimpleChannelInboundHandler<Http2StreamFrame> {
        private final CompletableFuture<Http2Headers> headers = new CompletableFuture<>();
        private final CompletableFuture<byte[]> body = new CompletableFuture<>();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final Channel stream;

        Call(Http2Headers request, boolean last) throws Exception {
            stream = new Http2StreamChannelBootstrap(connection)
                    .handler(this)
                    .open()
                    .get();
            stream.writeAndFlush(new DefaultHttp2HeadersFrame(request, last));
        }

        Call send(byte[] data, boolean last) {
            stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(data), last));
            return this;
        }

        String header(String name) throws Exception {
            return String.valueOf(headers.get(60, SECONDS).get(name));
        }

        byte[] body() throws Exception {
            return body.get(60, SECONDS);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame) {
            if (frame instanceof Http2HeadersFrame head) {
                headers.complete(head.headers());
            } else if (frame instanceof Http2DataFrame data) {
                bytes.writeBytes(ByteBufUtil.getBytes(data.content()));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            body.complete(bytes.toByteArray());
        }
    }
}
