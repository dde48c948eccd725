package dev.quoin.proxy.gateway;

import dev.quoin.api.memory.Charge;
import dev.quoin.proxy.host.Network;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Copies one direction of a connection. It stops reading while the other side's write buffer is full. What waits in that buffer is
 * charged to the memory budget, and a side that does not read is disconnected when others need the memory.
 */
final class Pipe extends ChannelInboundHandlerAdapter {
    private static final int STALL_SECONDS = 5;

    private final SocketChannel peer;
    private final Charge unsent;
    private boolean watching;
    private boolean progressed;

    private Pipe(Channel peer, Charge pair, Charge.Work work) {
        this.unsent = pair.budget().account().open(Charge.Kind.REQUEST);
        unsent.classify(work);
        this.peer = (SocketChannel) peer;
    }

    /** {@code first} is the client. What it sends has a share apart from the responses that clients leave unread. */
    static void join(Channel first, Channel second, Charge pair) {
        if (!first.isOpen()) {
            var unused = second.close();
            return;
        }
        first.pipeline().addLast(new Pipe(second, pair, Charge.Work.WRITE));
        second.pipeline().addLast(new Pipe(first, pair, Charge.Work.READ));
        for (Channel side : List.of(first, second)) {
            side.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            side.config().setAutoRead(true);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        int size = ((ByteBuf) bytes).capacity();
        unsent.add(size);
        // A write also completes when its channel closes, so the charge always returns to zero.
        Network.whenDone(peer.write(bytes), () -> {
            unsent.add(-size);
            progressed = true;
        });
    }

    private void watch(ChannelHandlerContext context) {
        watching = unsent.bytes() > 0 && peer.isOpen();
        progressed = false;
        if (watching) {
            var unused = context.executor()
                    .schedule(
                            () -> {
                                if (!progressed && unsent.budget().isShort()) {
                                    disconnect(context);
                                } else {
                                    watch(context);
                                }
                            },
                            STALL_SECONDS,
                            TimeUnit.SECONDS);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
    private void disconnect(ChannelHandlerContext context) {
        peer.close();
        context.close();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        peer.flush();
        if (unsent.bytes() > 0 && unsent.isOverdrawn()) {
            disconnect(context);
        } else if (!watching) {
            watch(context);
        }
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
