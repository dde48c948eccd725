package dev.quoin.endpoint.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamVisitor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ChargedStreamsTest {

    @Test
    void anExceptionInTheStallCheckClosesTheConnection() {
        Http2Connection failing = new DefaultHttp2Connection(true) {
            @Override
            public Http2Stream forEachActiveStream(Http2StreamVisitor visitor) {
                throw new IllegalStateException("injected");
            }
        };
        Http2ConnectionHandler handler = new Http2ConnectionHandlerBuilder()
                .connection(failing)
                .frameListener(new Http2FrameAdapter())
                .build();
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        ServiceTable services = new ServiceTable(new ReadinessGate(() -> null, () -> null), service -> {});
        ChargedStreams.install(
                        handler, channel, TransferLimits.clients(1024, new MemoryBudget(16 << 20)), services, 1024)
                .watch();

        channel.advanceTimeBy(ChargedStreams.TICK_MILLIS, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }
}
