package dev.quoin.peer.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;

/**
 * Closes a connection that fails while no request is in flight: in its handshake, before its first request, or idle. No handler
 * follows then, and Netty would log the failure.
 */
final class UnhandledErrors extends ChannelDuplexHandler {
    private boolean inFlight;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        inFlight |= message instanceof HttpRequest;
        ChannelFuture unused = ctx.write(message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        inFlight &= !(message instanceof LastHttpContent);
        ctx.fireChannelRead(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (inFlight) {
            ctx.fireExceptionCaught(cause);
        } else {
            ChannelFuture unused = ctx.close();
        }
    }
}
