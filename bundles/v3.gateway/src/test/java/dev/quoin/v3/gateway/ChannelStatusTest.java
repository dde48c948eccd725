package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ChannelStatusTest {
    @Test
    void aChannelThatFailsWhileAResponseIsReadIsUnavailable() {
        Status failed = Status.CANCELLED
                .withDescription("Failed to read message.")
                .withCause(new RejectedExecutionException("ended"));
        assertThat(GatewayCall.forClient(failed).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(GatewayCall.forClient(failed).getDescription()).contains("RejectedExecutionException: ended");
    }

    @Test
    void theServersOwnCancellationIsPassedOn() {
        Status canceled = Status.CANCELLED.withDescription("etcdserver: watch canceled");
        assertThat(GatewayCall.forClient(canceled)).isSameAs(canceled);
    }
}
