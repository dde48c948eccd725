package dev.quoin.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EndpointSyncFailureTest {

    @Test
    void asksAgainAfterACallHasThrown() throws Exception {
        CountDownLatch calls = new CountDownLatch(2);
        Channel broken = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                calls.countDown();
                throw new IllegalStateException("injected");
            }

            @Override
            public String authority() {
                return "broken";
            }
        };
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        try (Client client = Client.over(broken)) {
            EndpointSync sync = new EndpointSync(client, loop, 1);
            try (sync) {
                assertThat(calls.await(20, TimeUnit.SECONDS)).isTrue();
            }
        } finally {
            loop.shutdown();
        }
    }
}
