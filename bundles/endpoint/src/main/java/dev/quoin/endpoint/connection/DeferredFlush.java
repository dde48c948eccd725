package dev.quoin.endpoint.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Puts off a flush until the event loop has run its waiting tasks. Go's client sends a ping with most requests, and the ping's
 * answer then shares one system call with the response, which grpc-java writes in such a task.
 *
 * <p>Netty's {@code FlushConsolidationHandler} also flushes within a write that makes the channel unwritable. The HTTP/2 encoder
 * would then write other streams' frames between a frame's header and its payload.
 */
public final class DeferredFlush extends ChannelOutboundHandlerAdapter {
    private boolean pending;

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (ctx.executor().isShuttingDown()) {
            ctx.flush();
        } else if (!pending) {
            pending = true;
            ctx.executor().execute(() -> flushIfPending(ctx));
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        flushIfPending(ctx);
        var unused = ctx.close(promise);
    }

    private void flushIfPending(ChannelHandlerContext ctx) {
        if (pending) {
            pending = false;
            ctx.flush();
        }
    }
}
