package dev.quoin.operator.restore;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.quoin.operator.runtime.Conditions;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of an {@link EtcdRestore}. With the cluster's objects it is all that a restarted operator needs.
 *
 * @param phase null if coreos's operator wrote the status
 * @param reason why the restore failed
 * @param message what it is doing or waiting for; once it has succeeded, the plan's warnings
 * @param plan set once the backup is verified
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreStatus(
        @Nullable String phase,
        boolean succeeded,
        @Nullable String reason,
        @Nullable String message,
        @Nullable Long observedGeneration,
        @Nullable Plan plan,
        @Nullable List<Condition> conditions) {

    static final String PENDING = "Pending";
    static final String VERIFYING = "Verifying";

    /** The plan is recorded; the cluster may not have been claimed yet. */
    static final String VERIFIED = "Verified";

    static final String RESTORING = "Restoring";
    static final String SUCCEEDED = "Succeeded";
    static final String FAILED = "Failed";

    /**
     * What is restored, and into what.
     *
     * @param member the name of the new cluster's first member
     * @param backupIndex the last entry of a continuous backup that is restored
     * @param backupTimeline the timeline of that entry
     * @param warnings why the restored state may not be the one that the spec asks for
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Plan(
            String cluster,
            String clusterUID,
            String member,
            String sha256,
            long backupRevision,
            long newRevision,
            @Nullable Long backupIndex,
            @Nullable Integer backupTimeline,
            @Nullable List<String> warnings) {}

    /** Brings the conditions up to date with the other fields. */
    RestoreStatus withConditions(Instant now) {
        return new RestoreStatus(
                phase,
                succeeded,
                reason,
                message,
                observedGeneration,
                plan,
                new Conditions(conditions, observedGeneration, now).of(succeeded, reason, phase, message));
    }

    /** A failed restore runs again only after an edit: days later it would replace a healthy cluster. */
    boolean finished(long generation) {
        boolean edited = observedGeneration != null && observedGeneration != generation;
        return succeeded || (reason != null && !reason.isEmpty() && !edited);
    }
}
