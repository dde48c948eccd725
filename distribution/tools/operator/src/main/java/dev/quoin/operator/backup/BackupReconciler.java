package dev.quoin.operator.backup;

import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.AbsentException;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.MissedEvents;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.runtime.Statuses;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs each EtcdBackup when it is due. Deleting one stops it and leaves its files. */
@ControllerConfiguration(
        triggerReconcilerOnAllEvents = true,
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 1, timeUnit = TimeUnit.MINUTES))
public final class BackupReconciler implements Reconciler<EtcdBackup> {
    /** Each needs room for a snapshot in the work directory, and one of the operator's threads. */
    private static final int CONCURRENT_BACKUPS_MAX = 2;

    /** Of a random UID. The names of records must stay within the 255 bytes that a volume allows. */
    private static final int OPERATOR_ID_CHARS = 8;

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration ARCHIVER_POLL = Duration.ofSeconds(5);
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);

    private final KubernetesClient kubernetes;
    private final Scope scope;
    private final Events events;
    private final BackupMetrics metrics;
    private final Stores stores;
    private final WorkDirectory work;
    private final InstantSource clock;
    private final PathOwners paths;
    private final ContinuousBackups continuous;
    private final PendingUploads uploads = new PendingUploads();
    private final MissedEvents<EtcdBackup> missed = new MissedEvents<>();
    private final Semaphore slots = new Semaphore(CONCURRENT_BACKUPS_MAX);

    public BackupReconciler(
            KubernetesClient kubernetes,
            Scope scope,
            Metrics metrics,
            Stores stores,
            WorkDirectory work,
            InstantSource clock) {
        this.kubernetes = kubernetes;
        this.scope = scope;
        this.events = new Events(kubernetes, scope.podName());
        this.metrics = new BackupMetrics(metrics);
        this.stores = stores;
        this.work = work;
        this.clock = clock;
        this.paths = new PathOwners(kubernetes, scope);
        this.continuous = new ContinuousBackups(kubernetes, scope, stores, work, paths);
    }

    @Override
    public UpdateControl<EtcdBackup> reconcile(EtcdBackup backup, Context<EtcdBackup> context) {
        missed.reconciling(backup, context.isPrimaryResourceDeleted());
        UpdateControl<EtcdBackup> control = UpdateControl.noUpdate();
        return reconcile(backup).map(control::rescheduleAfter).orElse(control);
    }

    @Override
    public List<EventSource<?, EtcdBackup>> prepareEventSources(EventSourceContext<EtcdBackup> context) {
        return List.of(missed.source(context));
    }

    /** Returns when to look again. */
    Optional<Duration> reconcile(EtcdBackup known) {
        Optional<Duration> next = runIfDue(known);
        if (next.isEmpty()) {
            uploads.discard(known);
        }
        return next;
    }

    private Optional<Duration> runIfDue(EtcdBackup known) {
        EtcdBackup backup =
                Statuses.current(kubernetes, known).filter(this::managed).orElse(null);
        if (backup == null) {
            continuous.stop(known);
            metrics.forget(known);
            return Optional.empty();
        }
        try {
            if (backup.getStatus() != null) {
                // A status that an earlier operator has written has no conditions yet.
                write(backup, backup.status());
            }
            BackupSpec spec = BackupSpec.parse(backup.getSpec());
            // An attempt that hangs must not keep the series from appearing after a restart.
            metrics.show(backup, backup.status());
            Archiver.Settings archiving = spec.continuous();
            if (archiving != null) {
                uploads.discard(backup);
                archive(backup, spec, archiving);
                return Optional.of(ARCHIVER_POLL);
            }
            continuous.stop(backup);
            if (untilDue(backup, spec).filter(Duration::isZero).isPresent()) {
                paths.check(backup, spec);
                if (!slots.tryAcquire()) {
                    write(
                            backup,
                            backup.status().progress(BackupStatus.PENDING, "waiting for other backups to finish"));
                    return Optional.of(POLL);
                }
                try {
                    attempt(backup, spec);
                } finally {
                    slots.release();
                }
            } else if (backup.status().alert()) {
                reviewHolds(backup, spec);
            }
            Duration least = BackupStatus.PENDING.equals(backup.status().phase()) ? POLL : PAUSE_MIN;
            return untilDue(backup, spec).map(delay -> delay.compareTo(least) < 0 ? least : delay);
        } catch (InvalidSpecException e) {
            continuous.stop(backup);
            if (!Objects.equals(backup.status().reason(), e.getMessage())) {
                fail(backup, "InvalidSpec", Transfer.describe(e), false, clock.instant());
            }
            return Optional.empty();
        } finally {
            metrics.show(backup, backup.status());
        }
    }

    private void archive(EtcdBackup backup, BackupSpec spec, Archiver.Settings settings) throws InvalidSpecException {
        BackupStatus shown = backup.status();
        BackupStatus next;
        try {
            continuous.keepRunning(backup, spec, settings, clock.instant());
            next = continuous.status(backup, spec);
        } catch (IOException e) {
            next = backup.status()
                    .archiving(
                            new Archiver.State(null, 0, 0, 0, 0, Transfer.describe(e)),
                            spec.location().path(spec.location().key()),
                            backup.getMetadata().getGeneration(),
                            null);
        }
        write(backup, next);
        String reason = next.reason();
        if (reason != null && !reason.equals(shown.reason())) {
            events.warning(backup, "BackupFailed", reason);
        }
        boolean sameArchive = Objects.equals(shown.ownedPath(), next.ownedPath());
        if (sameArchive && shown.timeline() != null && !shown.timeline().equals(next.timeline())) {
            events.warning(
                    backup,
                    "NewTimeline",
                    "The archive continues in timeline " + next.timeline() + "; the operator's log says why");
        }
        if (reason != null || (next.succeeded() && !next.equals(shown))) {
            metrics.counted(backup, next.succeeded());
        }
    }

    /** coreos's backups have no scope annotation, and are in the namespace of their operator. */
    private boolean managed(EtcdBackup backup) {
        return scope.manages(backup)
                || (scope.clusterWide()
                        && scope.namespace().equals(backup.getMetadata().getNamespace()));
    }

    private Optional<Duration> untilDue(EtcdBackup backup, BackupSpec spec) {
        return spec.due(backup.status(), backup.getMetadata().getGeneration())
                .map(due -> Duration.between(clock.instant(), due))
                .map(delay -> delay.isNegative() ? Duration.ZERO : delay);
    }

    private void attempt(EtcdBackup backup, BackupSpec spec) throws InvalidSpecException {
        Instant started = clock.instant();
        long nanos = System.nanoTime();
        try {
            BackupRun.Saved saved = save(backup, spec, started);
            write(backup, backup.status().saved(saved, clock.instant()));
            events.normal(backup, "BackupSucceeded", "Saved and verified " + saved.path());
            String held = saved.holds().warning();
            if (held != null) {
                events.warning(backup, "BackupHeld", held);
            }
            if (saved.warning() != null) {
                metrics.retentionFailed(backup);
                events.warning(backup, "RetentionFailed", saved.warning());
            }
        } catch (KubernetesClientException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // An operator that is stopping leaves the attempt to its successor.
            if (AbsentException.mayStillAppear(e, backup, started)
                    || Thread.currentThread().isInterrupted()) {
                write(backup, backup.status().progress(BackupStatus.PENDING, Transfer.describe(e)));
                return;
            }
            fail(
                    backup,
                    "BackupFailed",
                    Transfer.describe(e),
                    spec.periodic() || e instanceof BackupRun.StoreException,
                    started);
        }
        metrics.attempted(backup, backup.status().succeeded(), (System.nanoTime() - nanos) / 1e9);
    }

    private BackupRun.Saved save(EtcdBackup backup, BackupSpec spec, Instant started)
            throws IOException, InvalidSpecException {
        String namespace = backup.getMetadata().getNamespace();
        String operator =
                scope.identity(kubernetes).orElse(backup.getMetadata().getUid()).substring(0, OPERATOR_ID_CHARS);
        Transfer transfer = new Transfer(
                spec.timeout(), text -> write(backup, backup.status().progress(BackupStatus.RUNNING, text)));
        try (ArchiveStore store = stores.open(spec.location(), namespace);
                EtcdConnection etcd = BackupRun.connect(kubernetes, namespace, spec)) {
            write(backup, backup.status().started(backup.getMetadata().getGeneration(), started));
            PendingUploads.Upload upload = uploads.take(backup, spec, started);
            if (upload == null) {
                upload = new PendingUploads.Upload(
                        backup, takeSnapshot(etcd, transfer), started.truncatedTo(ChronoUnit.SECONDS));
            }
            try {
                paths.acquire(backup, spec);
                BackupRun.Saved saved = new BackupRun(spec, store, transfer, work, operator)
                        .store(upload, backup.status(), restoredAt(upload.taken.clusterId()));
                upload.deleteFile();
                return saved;
            } catch (IOException | InvalidSpecException | RuntimeException e) {
                uploads.keep(backup, upload);
                throw e;
            }
        }
    }

    /** Ends the alert soon after a person has acted, also if no further backup is due. */
    private void reviewHolds(EtcdBackup backup, BackupSpec spec) {
        BackupStatus status = backup.status();
        try (ArchiveStore store =
                stores.open(spec.location(), backup.getMetadata().getNamespace())) {
            Holds holds = new Holds(store, spec, status);
            holds.read();
            Holds.Summary summary = holds.summarize(
                    status.clusterID(),
                    Objects.requireNonNullElse(status.etcdRevision(), 0L),
                    restoredAt(status.clusterID()));
            // Without a listing, an empty summary does not show that the files are gone.
            if (holds.listed() || !summary.paths().isEmpty()) {
                write(backup, status.holding(summary, null, clock.instant()));
            }
        } catch (IOException e) {
            events.warning(backup, "BackupHeld", "failed to review the held backups: " + Transfer.describe(e));
        }
    }

    /** Returns when the EtcdCluster that has had this ID was last restored, or else the epoch. */
    private Instant restoredAt(@Nullable String clusterId) {
        for (EtcdCluster cluster : scope.list(kubernetes, EtcdCluster.class)) {
            List<String> ids =
                    cluster.getStatus() == null ? null : cluster.getStatus().clusterIDs();
            Map<String, String> annotations = cluster.getMetadata().getAnnotations();
            if (clusterId != null && ids != null && ids.contains(clusterId) && annotations != null) {
                try {
                    return Instant.parse(annotations.getOrDefault(EtcdCluster.RESTORED_AT_ANNOTATION, ""));
                } catch (DateTimeParseException neverRestored) {
                    return Instant.EPOCH;
                }
            }
        }
        return Instant.EPOCH;
    }

    private SnapshotSource.Taken takeSnapshot(EtcdConnection etcd, Transfer transfer) throws IOException {
        Path file = work.newFile();
        try {
            return new SnapshotSource(etcd.client(), transfer).take(file);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private void fail(EtcdBackup backup, String event, String reason, boolean retried, Instant started) {
        write(
                backup,
                backup.status().failed(reason, retried, backup.getMetadata().getGeneration(), started));
        events.warning(backup, event, reason);
    }

    private void write(EtcdBackup backup, BackupStatus status) {
        Statuses.write(kubernetes, backup, status.withConditions(clock.instant()));
    }
}
