package dev.quoin.proxy.gateway;

import dev.quoin.proxy.host.Network;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import java.util.List;

/** Copies one direction of a connection. It stops reading while the other side's write buffer is full. */
final class Pipe extends ChannelInboundHandlerAdapter {
    private final SocketChannel peer;

    private Pipe(Channel peer) {
        this.peer = (SocketChannel) peer;
    }

    static void join(Channel first, Channel second) {
        if (!first.isOpen()) {
            var unused = second.close();
            return;
        }
        first.pipeline().addLast(new Pipe(second));
        second.pipeline().addLast(new Pipe(first));
        for (Channel side : List.of(first, second)) {
            side.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            side.config().setAutoRead(true);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        var unused = peer.write(bytes, peer.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        peer.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        peer.config().setAutoRead(context.channel().isWritable());
    }

    /** Passes a half-close on, after the bytes before it. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            SocketChannel own = (SocketChannel) context.channel();
            afterFlush(() -> {
                var unused = own.isOutputShutdown() ? peer.close() : peer.shutdownOutput();
            });
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        afterFlush(() -> {
            var unused = peer.close();
        });
    }

    private void afterFlush(Runnable action) {
        Network.whenDone(peer.writeAndFlush(Unpooled.EMPTY_BUFFER), action);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var unused = context.close();
    }
}
