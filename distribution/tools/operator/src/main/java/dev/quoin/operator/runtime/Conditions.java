package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the conditions of a backup or restore, for {@code kubectl wait} and the like.
 *
 * @param generation that of the spec which the status describes
 */
public record Conditions(
        @Nullable List<Condition> previous, @Nullable Long generation, Instant now) {
    public static final String READY = "Ready";
    public static final String FAILED = "Failed";

    /** Returns both conditions. Their reason is the phase, unless one of them holds. */
    public List<Condition> of(
            boolean ready, @Nullable String failure, @Nullable String phase, @Nullable String message) {
        boolean failed = failure != null && !failure.isEmpty();
        String reason = failed ? FAILED : ready ? "Succeeded" : Objects.requireNonNullElse(phase, "Pending");
        String text = Objects.requireNonNullElse(failed ? failure : message, "");
        return List.of(condition(READY, ready, reason, text), condition(FAILED, failed, reason, text));
    }

    /** Whether the condition already held for this generation. */
    public boolean held(String type) {
        return find(type, "True")
                .filter(it -> Objects.equals(it.getObservedGeneration(), generation))
                .isPresent();
    }

    public Condition condition(String type, boolean holds, String reason, String message) {
        String status = holds ? "True" : "False";
        return new ConditionBuilder()
                .withType(type)
                .withStatus(status)
                .withReason(reason)
                .withMessage(message)
                .withObservedGeneration(generation)
                .withLastTransitionTime(find(type, status)
                        .map(Condition::getLastTransitionTime)
                        .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString()))
                .build();
    }

    private Optional<Condition> find(String type, String status) {
        return Stream.<List<Condition>>ofNullable(previous)
                .flatMap(List::stream)
                .filter(it -> type.equals(it.getType()) && status.equals(it.getStatus()))
                .findFirst();
    }
}
