package dev.quoin.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.SpecFields;
import dev.quoin.operator.storage.Location;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A validated spec of an {@link EtcdBackup}.
 *
 * @param encryptionSecret empty for a backup in the clear
 * @param interval zero for a single backup
 * @param maxBackups zero to keep all
 * @param acceptedCluster the ID of a cluster that may continue another's backups, or 0
 * @param continuous null unless the log is archived; {@code interval} is then that of the base snapshots
 */
record BackupSpec(
        List<String> endpoints,
        String tlsSecret,
        String caSecret,
        String authSecret,
        String encryptionSecret,
        Location location,
        Duration timeout,
        Duration interval,
        long maxBackups,
        long acceptedCluster,
        Archiver.@Nullable Settings continuous) {

    private static final int ENDPOINTS_MAX = 32;
    private static final long SECONDS_MAX = 366L * 24 * 3600;
    private static final long BACKUPS_MAX = 50_000;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);
    private static final Duration ARCHIVER_LAG_MAX = Duration.ofMinutes(5);
    private static final int RETRY_DOUBLINGS_MAX = 4;
    private static final int SINGLE_ATTEMPTS_MAX = 10;
    private static final Pattern ENDPOINT =
            Pattern.compile("(https?://)?([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}]):\\d{1,5}/?");

    static BackupSpec parse(@Nullable JsonNode json) throws InvalidSpecException {
        SpecFields spec = SpecFields.of(json);
        List<String> endpoints = spec.texts("etcdEndpoints", ENDPOINTS_MAX);
        if (endpoints.isEmpty() || !endpoints.stream().allMatch(ENDPOINT.asMatchPredicate())) {
            throw spec.invalid("etcdEndpoints", "must list client URLs such as http://example-client.default.svc:2379");
        }
        SpecFields policy = spec.object("backupPolicy");
        long timeout = policy.number("timeoutInSecond", SECONDS_MAX);
        Duration interval = Duration.ofSeconds(policy.number("backupIntervalInSecond", SECONDS_MAX));
        String encryption = spec.name("encryptionSecret");
        if (!encryption.isEmpty() && !policy.flag("continuous")) {
            throw spec.invalid("encryptionSecret", "needs backupPolicy.continuous: true; snapshots are not encrypted");
        }
        if (!spec.name("clientCASecret").isEmpty()
                && spec.name("clientTLSSecret").isEmpty()) {
            throw spec.invalid("clientTLSSecret", "is required with clientCASecret");
        }
        return new BackupSpec(
                endpoints,
                spec.name("clientTLSSecret"),
                spec.name("clientCASecret"),
                spec.name("clientAuthSecret"),
                encryption,
                Location.parse(spec, "storageType"),
                timeout == 0 ? DEFAULT_TIMEOUT : Duration.ofSeconds(timeout),
                interval,
                policy.number("maxBackups", BACKUPS_MAX),
                acceptedCluster(policy),
                continuous(policy, interval));
    }

    private static long acceptedCluster(SpecFields policy) throws InvalidSpecException {
        String cluster = policy.text("acceptCluster");
        if (!cluster.matches("\\p{XDigit}{0,16}")) {
            throw policy.invalid("acceptCluster", "must be a cluster's ID in hexadecimal");
        }
        return cluster.isEmpty() ? 0 : Long.parseUnsignedLong(cluster, 16);
    }

    private static Archiver.@Nullable Settings continuous(SpecFields policy, Duration interval)
            throws InvalidSpecException {
        long retention = policy.number("retentionInSecond", 10 * SECONDS_MAX);
        if (!policy.flag("continuous")) {
            if (retention > 0) {
                throw policy.invalid("retentionInSecond", "needs continuous: true; a periodic backup takes maxBackups");
            }
            if (policy.flag("noDelete")) {
                throw policy.invalid(
                        "noDelete", "needs continuous: true; a periodic backup without maxBackups keeps all its files");
            }
            return null;
        }
        if (policy.number("maxBackups", BACKUPS_MAX) > 0) {
            throw policy.invalid("maxBackups", "does not apply to a continuous backup; use retentionInSecond");
        }
        Archiver.Settings settings = new Archiver.Settings(
                interval.isZero() ? Archiver.Settings.DEFAULTS.baseInterval() : interval,
                retention == 0 ? null : Duration.ofSeconds(retention),
                acceptedCluster(policy));
        return policy.flag("noDelete") ? settings.withoutDeleting() : settings;
    }

    /** Whether it keeps several files at its path, and deletes old ones. */
    boolean periodic() {
        return !interval.isZero() || continuous != null;
    }

    /** The time by which a {@link #periodic} backup that works has its next success. */
    Instant deadline(BackupStatus status, Instant created) {
        String last = status.lastSuccessDate();
        return last == null
                ? created.plus(timeout)
                : OffsetDateTime.parse(last)
                        .toInstant()
                        .plus(continuous != null ? ARCHIVER_LAG_MAX : interval.plus(timeout));
    }

    /** When the next attempt is due; empty for never. It depends only on the status, so a restart keeps the schedule. */
    Optional<Instant> due(BackupStatus status, long generation) {
        boolean edited = !Objects.equals(status.observedGeneration(), generation);
        boolean unfinished = BackupStatus.PENDING.equals(status.phase()) || BackupStatus.RUNNING.equals(status.phase());
        String last = status.lastExecutionDate();
        int failures = Objects.requireNonNullElse(status.failures(), 0);
        Duration delay = RETRY_DELAY.multipliedBy(1L << Math.min(Math.max(0, failures - 1), RETRY_DOUBLINGS_MAX));
        if (!periodic()) {
            // A single backup is never repeated over its file, nor after coreos's operator has finished it.
            boolean done = status.succeeded() || (status.phase() == null && status.reason() != null);
            boolean retried = failures > 0 && failures < SINGLE_ATTEMPTS_MAX;
            if (!unfinished && (done || !(edited || retried))) {
                return Optional.empty();
            }
        } else if (status.succeeded() || interval.compareTo(delay) < 0) {
            delay = interval;
        }
        return Optional.of(
                edited || unfinished || last == null
                        ? Instant.EPOCH
                        : OffsetDateTime.parse(last).toInstant().plus(delay));
    }
}
