package dev.quoin.peer.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the bytes of a connection in both directions, and keeps their order. When the connection ends, the delayed bytes
 * are passed on at once. Confined to the connection's event loop.
 */
final class DelayHandler extends ChannelDuplexHandler {
    /** Beyond this many delayed bytes in one direction, the oldest are passed on early. */
    private static final int DELAYED_BYTES_MAX = 16 << 20;

    private final EventLoop loop;
    private final LongSupplier oneWayNanos;
    private final Direction reads = new Direction();
    private final Direction writes = new Direction();

    private record Transfer(long dueNanos, int bytes, Runnable delivery) {}

    DelayHandler(EventLoop loop, LongSupplier oneWayNanos) {
        this.loop = loop;
        this.oneWayNanos = oneWayNanos;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!reads.delay(message, () -> ctx.fireChannelRead(message).fireChannelReadComplete())) {
            ctx.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        Runnable delivery = () -> {
            ChannelFuture unused = ctx.writeAndFlush(message, promise);
        };
        if (!writes.delay(message, delivery)) {
            ChannelFuture unused = ctx.write(message, promise);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        writes.deliverAll();
        ChannelFuture unused = ctx.close(promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        reads.deliverAll();
        writes.deliverAll();
        ctx.fireChannelInactive();
    }

    private final class Direction {
        private final Queue<Transfer> delayed = new ArrayDeque<>();
        private long bytes;

        /** Schedules a delivery. Returns false if the message need not wait, and the caller must pass it on. */
        boolean delay(Object message, Runnable delivery) {
            long nanos = oneWayNanos.getAsLong();
            if (nanos <= 0 && delayed.isEmpty()) {
                return false;
            }
            int size = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
            delayed.add(new Transfer(System.nanoTime() + nanos, size, delivery));
            bytes += size;
            var unused = loop.schedule(this::deliverDue, nanos, TimeUnit.NANOSECONDS);
            while (bytes > DELAYED_BYTES_MAX) {
                deliverOldest();
            }
            return true;
        }

        private void deliverDue() {
            while (!delayed.isEmpty() && System.nanoTime() - delayed.element().dueNanos() >= 0) {
                deliverOldest();
            }
        }

        void deliverAll() {
            while (!delayed.isEmpty()) {
                deliverOldest();
            }
        }

        private void deliverOldest() {
            Transfer oldest = delayed.remove();
            bytes -= oldest.bytes();
            oldest.delivery().run();
        }
    }
}
