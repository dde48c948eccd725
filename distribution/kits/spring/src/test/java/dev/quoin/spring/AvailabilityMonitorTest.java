package dev.quoin.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.quoin.itests.support.Await;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;

class AvailabilityMonitorTest {
    private final AtomicInteger events = new AtomicInteger();
    private final CompletableFuture<Void> listener = new CompletableFuture<>();
    private volatile Optional<String> problem = Optional.of("no quorum");
    private final AvailabilityMonitor monitor = new AvailabilityMonitor(
            event -> {
                events.incrementAndGet();
                listener.join();
            },
            () -> problem);

    @AfterEach
    void stopMonitor() {
        listener.complete(null);
        monitor.stop();
    }

    private AvailabilityChangeEvent<ReadinessState> readiness() {
        return requireNonNull(monitor.current(ReadinessState.class));
    }

    @Test
    void theApplicationsOwnRefusalOutlastsARecovery() {
        monitor.start();
        monitor.onApplicationEvent(new AvailabilityChangeEvent<>("draining", REFUSING_TRAFFIC));
        problem = Optional.empty();
        Await.until("the recovery", () -> !readiness().getSource().equals("no quorum"));
        assertThat(readiness().getState()).isEqualTo(REFUSING_TRAFFIC);
    }

    @Test
    void aListenerThatBlocksAndThenThrowsStopsNeitherChecksNorEvents() {
        monitor.start();
        monitor.onApplicationEvent(new AvailabilityChangeEvent<>("started", ACCEPTING_TRAFFIC));
        assertThat(readiness().getState()).isEqualTo(REFUSING_TRAFFIC);
        Await.until("the first event", () -> events.get() == 1);
        problem = Optional.empty();
        Await.until("the recovery", () -> readiness().getState() == ACCEPTING_TRAFFIC);
        listener.completeExceptionally(new IllegalStateException("a listener's bug"));
        Await.until("the second event", () -> events.get() == 2);
    }
}
