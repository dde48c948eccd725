package dev.quoin.endpoint.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeferredFlushTest {
    private final List<String> events = new ArrayList<>();

    private final EmbeddedChannel channel = new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {
                    events.add("flush");
                    ctx.flush();
                }

                @Override
                public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
                    events.add("close");
                    var unused = ctx.close(promise);
                }
            },
            new DeferredFlush());

    @Test
    void aTaskThatWasWaitingSharesTheFlush() {
        channel.eventLoop().execute(() -> channel.pipeline().flush());
        channel.pipeline().flush();
        channel.runPendingTasks();
        assertThat(events).containsExactly("flush");

        channel.pipeline().flush();
        channel.runPendingTasks();
        assertThat(events).containsExactly("flush", "flush");
    }

    @Test
    void aWriteThatFillsTheChannelIsNotInterruptedByAFlush() {
        int full = channel.config().getWriteBufferHighWaterMark() + 1;
        // This channel runs its tasks after each write, unless it is within a read.
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                ctx.flush();
                var unused = ctx.write(Unpooled.wrappedBuffer(new byte[full]));
                events.add(channel.isWritable() ? "writable" : "full");
            }
        });
        channel.writeInbound("a request");
        assertThat(events).containsExactly("full", "flush");
        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void theFlushPrecedesAClose() {
        channel.pipeline().flush();
        var unused = channel.pipeline().close();
        assertThat(events).containsExactly("flush", "close");
    }
}
