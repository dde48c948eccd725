package dev.quoin.endpoint.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class Http2InputTest {
    private static final int UNSENT_BYTES = 400 << 10;

    private final MemoryBudget budget = new MemoryBudget(1 << 20);

    @Test
    void unreadAnswersToControlFramesAreChargedAndCloseAConnectionIfTheyDoNotFit() {
        EmbeddedChannel first = flooded();
        assertThat(first.isOpen()).isTrue();
        assertThat(first.config().isAutoRead()).isFalse();
        assertThat(flooded().isOpen()).isFalse();

        first.flush();
        first.runPendingTasks();
        assertThat(first.config().isAutoRead()).isTrue();
        assertThat(budget.used()).isZero();
    }

    private EmbeddedChannel flooded() {
        EmbeddedChannel channel =
                new EmbeddedChannel(new Http2Input(budget.account().open(Charge.Kind.REQUEST), ListenerMeters.NONE));
        var unused = channel.write(Unpooled.wrappedBuffer(new byte[UNSENT_BYTES]));
        channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[1]));
        return channel;
    }
}
