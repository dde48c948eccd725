package dev.quoin.backend.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CompletionTest {
    @Test
    void anInterruptedWaitStillTimesOutAndKeepsTheInterruptStatus() {
        boolean interrupted;
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> Completion.await(new CompletableFuture<Void>(), 0, "still busy"))
                    .isInstanceOf(BackendException.class)
                    .hasMessage("still busy after 0 ms");
        } finally {
            interrupted = Thread.interrupted();
        }
        assertThat(interrupted).isTrue();
    }
}
