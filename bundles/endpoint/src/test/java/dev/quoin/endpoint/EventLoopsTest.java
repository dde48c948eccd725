package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void theBacklogIsReadOnlyAfterWhatArrivedAtABusyLoop() throws Exception {
        AtomicInteger bytes = new AtomicInteger();
        CountDownLatch busy = new CountDownLatch(1);
        CompletableFuture<Void> free = new CompletableFuture<>();
        try (EventLoops loops = EventLoops.start()) {
            Channel port = new ServerBootstrap()
                    .group(loops.client())
                    .channel(NioServerSocketChannel.class)
                    .childHandler(new SimpleChannelInboundHandler<ByteBuf>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
                            bytes.addAndGet(data.readableBytes());
                            context.executor().execute(() -> {
                                busy.countDown();
                                free.join();
                            });
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            InetSocketAddress address = (InetSocketAddress) port.localAddress();
            try (Socket client = new Socket(address.getAddress(), address.getPort())) {
                client.setTcpNoDelay(true);
                client.getOutputStream().write(1);
                busy.await();
                client.getOutputStream().write(new byte[1000]);
                CompletableFuture<Integer> read = loops.whenRead().thenApply(done -> bytes.get());
                assertThat(read).isNotDone();
                free.complete(null);
                assertThat(read).succeedsWithin(PATIENCE).isEqualTo(1001);
            }
        }
    }

    @Test
    void closedLoopsHaveNoBacklog() {
        EventLoops loops = EventLoops.start();
        loops.close();
        assertThat(loops.whenRead()).succeedsWithin(PATIENCE);
    }
}
