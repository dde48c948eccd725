package dev.quoin.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A resource gets events until it has had a pass whose timers the SDK keeps. */
final class MissedEventsTest {
    private final MissedEvents<Pod> missed = new MissedEvents<>();

    @Test
    void aResourceThatWasReconciledGetsNoEventButItsSuccessorDoes() {
        missed.reconciling(pod("old"), false);
        assertThat(missed.among(Stream.of(pod("old")))).isEmpty();
        assertThat(missed.among(Stream.of(pod("new")))).containsExactly(pod("new"));
    }

    @Test
    void thePassOfADeletionDoesNotCountForTheSuccessorThatItWasGiven() {
        missed.reconciling(pod("new"), false);
        missed.reconciling(pod("new"), true);
        assertThat(missed.among(Stream.of(pod("new")))).hasSize(1);
    }

    private static Pod pod(String uid) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("team")
                .withName("p")
                .withUid(uid)
                .endMetadata()
                .build();
    }
}
