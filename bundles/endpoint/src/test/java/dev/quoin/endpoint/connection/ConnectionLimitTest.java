package dev.quoin.endpoint.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.gocompat.netty.Gate;
import dev.quoin.gocompat.os.OpenFileLimits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLimitTest {

    private static final long LARGE_HEAP = 16L << 30;

    @ParameterizedTest
    @ValueSource(longs = {600, 1_024, 4_096, 65_536})
    void allConnectionsTogetherLeaveFilesForTwoStores(long total) {
        OpenFileLimits files = new OpenFileLimits(total);
        for (int configured : new int[] {0, 1_000_000}) {
            long clients = ConnectionLimit.forClients(configured, LARGE_HEAP, files);
            assertThat(total - clients - files.peerConnections() - files.metricsConnections())
                    .isGreaterThan(2L * files.storeFiles() + 150);
            assertThat(clients).isGreaterThan(total * 2 / 5);
        }
        assertThat(ConnectionLimit.forClients(7, LARGE_HEAP, files)).isEqualTo(7);
    }

    @Test
    void aConnectionBeyondTheLimitIsClosedWhileTheEventLoopsAreBusy() throws Exception {
        EventLoopGroup accepting = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        EventLoopGroup busy = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        busy.execute(released::join);
        ConnectionLimit limit = new ConnectionLimit("client", 1, new Gate());
        ChannelFactory<ServerChannel> channels = () -> limit.applyTo(new NioServerSocketChannel());
        try (Socket first = new Socket();
                Socket second = new Socket()) {
            Channel listening = new ServerBootstrap()
                    .group(accepting, busy)
                    .channelFactory(channels)
                    .childHandler(new ChannelInboundHandlerAdapter())
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            first.connect(listening.localAddress());
            second.connect(listening.localAddress());
            second.setSoTimeout(30_000);
            assertThat(second.getInputStream().read()).isEqualTo(-1);
        } finally {
            released.complete(true);
            accepting.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
            busy.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
