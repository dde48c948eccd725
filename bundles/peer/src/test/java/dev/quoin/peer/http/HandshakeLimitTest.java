package dev.quoin.peer.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HandshakeLimitTest {
    private final HandshakeLimit limit = new HandshakeLimit();

    @Test
    void growsForADistantMemberOnlyWhileRequestsWait() {
        limit.answeredAfter(400);
        limit.connectedAfter(1_200, false);
        assertThat(limit.get()).isEqualTo(HandshakeLimit.INITIAL);
        IntStream.range(0, 1_000).forEach(i -> limit.connectedAfter(1_200, true));
        assertThat(limit.get()).isEqualTo(256);
    }

    @Test
    void shrinksWhenHandshakesWaitForAProcessorEvenIfResponsesAreSlowToo() {
        limit.answeredAfter(60);
        limit.answeredAfter(900);
        IntStream.range(0, 5).forEach(i -> limit.connectedAfter(1_200, true));
        assertThat(limit.get()).isEqualTo(2);
    }
}
