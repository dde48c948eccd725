package dev.quoin.operator.backup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.base.Strings;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.store.Point;
import dev.quoin.operator.runtime.Conditions;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of an {@link EtcdBackup}. The fields from {@code etcdVersion} to {@code clusterID} describe the last verified backup.
 *
 * @param phase null if coreos's operator wrote the status
 * @param succeeded whether the last finished attempt did
 * @param reason why it did not
 * @param failures how many attempts in a row have failed; null after a success, and after a failure that needs an edit
 * @param message the progress of a running attempt, or a warning
 * @param lastExecutionDate when the last attempt started
 * @param ownedPath see {@link PathOwners}
 * @param timeline the one that a continuous backup writes
 * @param encryptionKey the ID of the public key with which it writes
 * @param held a view of the {@link Holds} in the store
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStatus(
        @Nullable String phase,
        boolean succeeded,
        @JsonProperty("Reason") @Nullable String reason,
        @Nullable Integer failures,
        @Nullable String message,
        @Nullable Long observedGeneration,
        @Nullable String lastExecutionDate,
        @Nullable String ownedPath,
        @Nullable Integer timeline,
        @Nullable String encryptionKey,
        @Nullable String etcdVersion,
        @Nullable Long etcdRevision,
        @Nullable String lastSuccessDate,
        @Nullable String path,
        @Nullable Long size,
        @Nullable String sha256,
        @Nullable String clusterID,
        @Nullable List<String> held,
        @Nullable List<Condition> conditions) {

    static final String PENDING = "Pending";
    static final String RUNNING = "Running";
    static final String SUCCEEDED = "Succeeded";
    static final String FAILED = "Failed";

    /** The condition of a backup with holds: true until they are accepted. */
    private static final String HELD = "Held";

    /** How that condition's message ends if several holds are not accepted. */
    private static final Pattern MORE = Pattern.compile(" and (\\d{1,9}) more$");

    static final BackupStatus EMPTY = new BackupStatus(
            PENDING, false, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
            null, null);

    BackupStatus started(long generation, Instant now) {
        return attempt(
                RUNNING,
                succeeded,
                reason,
                Objects.equals(observedGeneration, generation) ? failures : null,
                null,
                generation,
                date(now));
    }

    BackupStatus progress(String next, @Nullable String text) {
        return attempt(next, succeeded, reason, failures, text, observedGeneration, lastExecutionDate);
    }

    BackupStatus failed(String why, boolean retried, long generation, Instant started) {
        int before = failures != null && Objects.equals(observedGeneration, generation) ? failures : 0;
        return attempt(FAILED, false, why, retried ? before + 1 : null, null, generation, date(started));
    }

    BackupStatus owning(String identity) {
        return new BackupStatus(
                phase,
                succeeded,
                reason,
                failures,
                message,
                observedGeneration,
                lastExecutionDate,
                identity,
                identity.equals(ownedPath) ? timeline : null,
                encryptionKey,
                etcdVersion,
                etcdRevision,
                lastSuccessDate,
                path,
                size,
                sha256,
                clusterID,
                held,
                conditions);
    }

    BackupStatus saved(BackupRun.Saved saved, Instant now) {
        return new BackupStatus(
                        SUCCEEDED,
                        true,
                        null,
                        null,
                        null,
                        observedGeneration,
                        lastExecutionDate,
                        ownedPath,
                        null,
                        null,
                        saved.taken().etcdVersion(),
                        saved.taken().snapshot().revision(),
                        date(now),
                        saved.path(),
                        saved.taken().snapshot().size(),
                        saved.taken().snapshot().sha256(),
                        saved.taken().clusterId(),
                        held,
                        conditions)
                .holding(saved.holds(), saved.warning(), now);
    }

    BackupStatus holding(Holds.Summary holds, @Nullable String warning, Instant now) {
        String text =
                Stream.of(holds.warning(), warning).filter(Objects::nonNull).collect(Collectors.joining("; "));
        List<Condition> next = new ArrayList<>(withoutHold());
        if (!holds.paths().isEmpty()) {
            next.add(new Conditions(conditions, observedGeneration, now)
                    .condition(
                            HELD,
                            holds.alert(),
                            holds.alert() ? "DataMayBeLost" : "Accepted",
                            holds.paths().get(0)
                                    + (holds.unaccepted() > 1 ? " and " + (holds.unaccepted() - 1) + " more" : "")));
        }
        return with(Strings.emptyToNull(text), holds.paths().isEmpty() ? null : holds.paths(), next);
    }

    /** Empty without holds, and in a stored status whose holds have no records in the store yet. */
    Optional<Condition> hold() {
        return Stream.<List<Condition>>ofNullable(conditions)
                .flatMap(List::stream)
                .filter(it -> HELD.equals(it.getType()))
                .findFirst();
    }

    /** Whether there is a hold that nobody has accepted. */
    boolean alert() {
        return unaccepted() > 0;
    }

    /** The number of such holds. */
    int unaccepted() {
        Condition hold = hold().orElse(null);
        if (hold == null) {
            return held == null ? 0 : held.size();
        }
        if (!"True".equals(hold.getStatus())) {
            return 0;
        }
        Matcher more = MORE.matcher(Strings.nullToEmpty(hold.getMessage()));
        return 1 + (more.find() ? Integer.parseInt(more.group(1)) : 0);
    }

    private List<Condition> withoutHold() {
        return Stream.<List<Condition>>ofNullable(conditions)
                .flatMap(List::stream)
                .filter(it -> !HELD.equals(it.getType()))
                .toList();
    }

    /** That of a continuous backup, whose last success is the newest point that can be restored. */
    BackupStatus archiving(Archiver.State state, String folder, long generation, @Nullable String key) {
        Point newest = state.newest();
        boolean failing = !state.problem().isEmpty();
        return new BackupStatus(
                failing ? FAILED : RUNNING,
                !failing && newest != null,
                failing ? state.problem() : null,
                null,
                failing || newest != null ? null : "taking the first base snapshot",
                generation,
                null,
                ownedPath,
                state.timeline() == 0 ? timeline : Integer.valueOf(state.timeline()),
                key,
                null,
                newest == null ? etcdRevision : Long.valueOf(newest.revision()),
                newest == null ? lastSuccessDate : date(Instant.ofEpochMilli(newest.time())),
                folder,
                null,
                null,
                null,
                null,
                withoutHold());
    }

    /** Brings the conditions up to date with the other fields. */
    BackupStatus withConditions(Instant now) {
        Conditions next = new Conditions(conditions, observedGeneration, now);
        // During an attempt the fields still have the result of the one before, which may have had another spec.
        boolean attempting = lastExecutionDate != null && (PENDING.equals(phase) || RUNNING.equals(phase));
        boolean ready = succeeded && (!attempting || next.held(Conditions.READY));
        String failure = !attempting || next.held(Conditions.FAILED) ? reason : null;
        return with(
                message,
                held,
                Stream.concat(next.of(ready, failure, phase, message).stream(), hold().stream())
                        .toList());
    }

    private BackupStatus with(@Nullable String text, @Nullable List<String> paths, List<Condition> next) {
        return new BackupStatus(
                phase,
                succeeded,
                reason,
                failures,
                text,
                observedGeneration,
                lastExecutionDate,
                ownedPath,
                timeline,
                encryptionKey,
                etcdVersion,
                etcdRevision,
                lastSuccessDate,
                path,
                size,
                sha256,
                clusterID,
                paths,
                next);
    }

    private BackupStatus attempt(
            String next,
            boolean good,
            @Nullable String why,
            @Nullable Integer failed,
            @Nullable String text,
            @Nullable Long generation,
            @Nullable String started) {
        return new BackupStatus(
                next,
                good,
                why,
                failed,
                text,
                generation,
                started,
                ownedPath,
                timeline,
                encryptionKey,
                etcdVersion,
                etcdRevision,
                lastSuccessDate,
                path,
                size,
                sha256,
                clusterID,
                held,
                conditions);
    }

    private static String date(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
