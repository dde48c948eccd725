package dev.quoin.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Leadership;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CandidateTest {

    @Test
    void campaignsAgainAfterAnError() throws Exception {
        CountDownLatch calls = new CountDownLatch(2);
        Channel broken = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                calls.countDown();
                throw new NoClassDefFoundError("injected");
            }

            @Override
            public String authority() {
                return "broken";
            }
        };
        try (Client client = Client.over(broken)) {
            Leadership candidate =
                    Candidate.start(client, "groups/", "g", "f", Duration.ofSeconds(10), key -> () -> {});
            try {
                assertThat(calls.await(20, TimeUnit.SECONDS)).isTrue();
            } finally {
                Candidate.stopAll(List.of(candidate));
            }
        }
    }
}
