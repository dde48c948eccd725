package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Delays the traffic on members' peer ports, with one thread for all connections. A cluster's links take four threads for each
 * connection, which is too slow for the hundreds that a follower opens to an etcd leader.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes its connection
final class DelayRelays implements AutoCloseable {

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final long oneWayNanos;

    DelayRelays(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    /** Makes a member that has not started yet advertise a relay as its peer URL. */
    void add(Server member) {
        int advertised = Ports.free();
        int listening = Ports.free();
        member.peerUrl("http://127.0.0.1:" + advertised).flags("--listen-peer-urls=http://127.0.0.1:" + listening);
        new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel front) {
                        connect(front, listening);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), advertised)
                .syncUninterruptibly();
    }

    private void connect(Channel front, int port) {
        ChannelFuture back = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new Forwarder(front))
                .connect(InetAddress.getLoopbackAddress(), port);
        front.pipeline().addLast(new Forwarder(back.channel()));
        back.addListener(connected -> {
            if (connected.isSuccess()) {
                front.config().setAutoRead(true);
            } else {
                front.close();
            }
        });
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private final class Forwarder extends ChannelInboundHandlerAdapter {
        private final Channel to;

        Forwarder(Channel to) {
            this.to = to;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            later(() -> to.writeAndFlush(bytes));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            later(to::close);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }

        private void later(Runnable task) {
            loop.schedule(task, oneWayNanos, TimeUnit.NANOSECONDS);
        }
    }
}
