package dev.quoin.operator.backup;

import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.Metrics;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;

/** The series of each EtcdBackup. */
final class BackupMetrics {
    private final Metrics.Family attempts;
    private final Metrics.Family successes;
    private final Metrics.Family lastSuccess;
    private final Metrics.Family size;
    private final Metrics.Family duration;
    private final Metrics.Family timeline;
    private final Metrics.Family failing;
    private final Metrics.Family deadline;
    private final Metrics.Family retentionFailures;
    private final Metrics.Family held;

    BackupMetrics(Metrics metrics) {
        attempts = metrics.counter("etcd_operator_backups_attempt_total", "Backups that were attempted");
        successes = metrics.counter("etcd_operator_backups_success_total", "Backups that were stored and verified");
        lastSuccess =
                metrics.gauge("etcd_operator_backups_last_success", "Unix time of the last verified backup, or 0");
        size = metrics.gauge("etcd_operator_backups_size_bytes", "Size of the last verified backup");
        duration = metrics.gauge("etcd_operator_backups_duration_seconds", "Duration of the last attempt");
        timeline = metrics.gauge("etcd_operator_backups_timeline", "The timeline that a continuous backup writes");
        failing = metrics.gauge("etcd_operator_backups_failing", "1 from a failed attempt until the next success");
        deadline = metrics.gauge(
                "etcd_operator_backups_deadline_timestamp_seconds",
                "Unix time by which a periodic or continuous backup should have its next success");
        retentionFailures = metrics.counter(
                "etcd_operator_backups_retention_failures_total", "Backups after which old files could not be deleted");
        held = metrics.gauge(
                "etcd_operator_backups_held",
                "Held backups whose data the cluster may lack, and that nobody has accepted");
    }

    void retentionFailed(EtcdBackup backup) {
        retentionFailures.add(1, labels(backup));
    }

    void attempted(EtcdBackup backup, boolean succeeded, double seconds) {
        counted(backup, succeeded);
        duration.set(seconds, labels(backup));
    }

    void counted(EtcdBackup backup, boolean succeeded) {
        attempts.add(1, labels(backup));
        successes.add(succeeded ? 1 : 0, labels(backup));
    }

    /** From the status, so that an alert on the age of the last backup survives a restart. */
    void show(EtcdBackup backup, BackupStatus status) {
        String date = status.lastSuccessDate();
        lastSuccess.set(date == null ? 0 : (double) OffsetDateTime.parse(date).toEpochSecond(), labels(backup));
        size.set(status.size() == null ? 0 : status.size().doubleValue(), labels(backup));
        failing.set(status.reason() == null ? 0 : 1, labels(backup));
        retentionFailures.add(0, labels(backup));
        held.set(status.unaccepted(), labels(backup));
        showDeadline(backup, status);
        if (status.timeline() != null) {
            timeline.set(status.timeline(), labels(backup));
        }
    }

    private void showDeadline(EtcdBackup backup, BackupStatus status) {
        try {
            BackupSpec spec = BackupSpec.parse(backup.getSpec());
            if (spec.periodic()) {
                Instant created = Instant.parse(backup.getMetadata().getCreationTimestamp());
                deadline.set((double) spec.deadline(status, created).getEpochSecond(), labels(backup));
            } else {
                deadline.remove(labels(backup));
            }
        } catch (InvalidSpecException e) {
            // The backup shows as failing, and keeps the deadline of its last valid spec.
        }
    }

    void forget(EtcdBackup backup) {
        List.of(attempts, successes, lastSuccess, size, duration, timeline, failing, deadline, retentionFailures, held)
                .forEach(family -> family.remove(labels(backup)));
    }

    private static String[] labels(EtcdBackup backup) {
        return new String[] {
            "namespace",
            backup.getMetadata().getNamespace(),
            "name",
            backup.getMetadata().getName()
        };
    }
}
