package dev.quoin.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReporterTest {

    @Test
    void writesAgainAfterACallHasThrown() throws Exception {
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
        try (Client client = Client.over(broken)) {
            Reporter reporter = new Reporter(client, "status", new Report("/c/"));
            reporter.start();
            try {
                assertThat(calls.await(20, TimeUnit.SECONDS)).isTrue();
            } finally {
                reporter.close();
            }
        }
    }
}
