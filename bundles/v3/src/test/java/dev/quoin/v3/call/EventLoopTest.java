package dev.quoin.v3.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopTest {
    /** If Netty no longer told a thread its event loop, tasks would run on their callers' threads, without an error. */
    @Test
    void aTaskRunsOnTheLoopThatWasCurrent() throws Exception {
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            EventLoops<EventLoop> loops = new EventLoops<>(loop -> loop);
            CompletableFuture<Boolean> onLoop = new CompletableFuture<>();

            group.submit(loops::current)
                    .get()
                    .run(() -> onLoop.complete(group.next().inEventLoop()));

            assertThat(onLoop.get(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            var unused = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    @Test
    void aPeriodicTaskRunsAgainAfterItHasThrown() throws Exception {
        DefaultEventExecutor executor = new DefaultEventExecutor();
        CountDownLatch runs = new CountDownLatch(2);
        try {
            new EventLoop(executor).every(1, () -> {
                runs.countDown();
                if (runs.getCount() == 1) {
                    throw new IllegalStateException("injected");
                }
            });
            assertThat(runs.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
