package dev.quoin.v3.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopTest {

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
