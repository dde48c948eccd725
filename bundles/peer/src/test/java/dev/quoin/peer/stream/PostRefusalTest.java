package dev.quoin.peer.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PostRefusalTest {

    private static final String ETCDS_WORDS = "unexpected http status 500 while posting to \"u\"";

    @Test
    void addsTheBeginningOfTheReceiversReason() {
        assertThat(PostRefusal.of(500, "", "u")).isEqualTo(ETCDS_WORDS);
        assertThat(PostRefusal.of(500, "No space left\nmore", "u")).isEqualTo(ETCDS_WORDS + ": No space left");
        assertThat(PostRefusal.of(500, "x".repeat(10_000), "u")).isEqualTo(ETCDS_WORDS + ": " + "x".repeat(500));
    }
}
