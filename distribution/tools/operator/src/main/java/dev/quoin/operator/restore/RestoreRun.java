package dev.quoin.operator.restore;

import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.operator.cluster.ClusterObjects;
import dev.quoin.operator.cluster.MemberPods;
import dev.quoin.operator.cluster.PodProblems;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.model.MemberImage;
import dev.quoin.operator.runtime.AbsentException;
import dev.quoin.operator.runtime.Statuses;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One pass over an unfinished restore. Every step is derived from the status and the cluster's objects, and can be
 * repeated. Until the cluster is claimed, a problem fails the restore and nothing has changed; after that it is retried.
 */
final class RestoreRun {
    /** Up to etcd 3.5 all releases have the same storage format. */
    private static final int UNVERSIONED_STORAGE_MINOR = 5;

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final int MESSAGE_CHARS_MAX = 1024;
    private static final int WARNINGS_MAX = 8;

    private final RestoreServices services;
    private final KubernetesClient kubernetes;
    private final EtcdRestore restore;
    private final String id;
    private final String namespace;
    private RestoreStatus.@Nullable Plan plan;

    RestoreRun(RestoreServices services, EtcdRestore restore) {
        this.services = services;
        this.kubernetes = services.kubernetes();
        this.restore = restore;
        this.id = restore.getMetadata().getUid();
        this.namespace = restore.getMetadata().getNamespace();
        this.plan = planOf(restore);
    }

    private static RestoreStatus.@Nullable Plan planOf(EtcdRestore restore) {
        RestoreStatus status = restore.getStatus();
        return status == null || RestoreStatus.FAILED.equals(status.phase()) ? null : status.plan();
    }

    /** The cluster that the plan names, or else the spec. */
    static String clusterName(EtcdRestore restore) throws InvalidSpecException {
        RestoreStatus.Plan planned = planOf(restore);
        return planned == null ? RestoreSpec.cluster(restore.getSpec()) : planned.cluster();
    }

    /** Null if there is none. */
    @Nullable
    EtcdCluster cluster() throws InvalidSpecException {
        return kubernetes
                .resources(EtcdCluster.class)
                .inNamespace(namespace)
                .withName(clusterName(restore))
                .get();
    }

    /** Returns when to look again. */
    Optional<Duration> advance(Instant now) throws IOException {
        try {
            if (isRepeated()) {
                return Optional.empty();
            }
            if (plan == null) {
                plan = verify();
                write(RestoreStatus.VERIFIED, null);
                services.events().normal(restore, "BackupVerified", "The backup has revision " + plan.backupRevision());
            }
            return replaceMembers(plan);
        } catch (InvalidSpecException | IOException e) {
            if (AbsentException.mayStillAppear(e, restore, now) && plan == null) {
                write(RestoreStatus.PENDING, Transfer.describe(e));
                return Optional.of(POLL);
            }
            // An operator that is stopping leaves the restore to its successor.
            if (!Thread.currentThread().isInterrupted()) {
                finish(Transfer.describe(e));
            }
            return Optional.empty();
        }
    }

    /** Ends a restore that has already run on the cluster, and returns whether it did. */
    private boolean isRepeated() throws InvalidSpecException, IOException {
        EtcdCluster cluster = cluster();
        if (cluster == null) {
            return false;
        }
        RestoreTarget target = new RestoreTarget(kubernetes, cluster);
        if (target.claimedBy().equals(id)
                || target.restoredBy(id)
                || (plan != null && target.history().ids().wasClaimedBy(id))
                || !target.hasRun(RestoreSpec.of(restore))) {
            return false;
        }
        String message = "a restore with this spec.id has already run, so nothing was changed";
        services.server().withdraw(id);
        plan = null;
        write(RestoreStatus.SUCCEEDED, message);
        services.events().normal(restore, "RestoreSkipped", message);
        return true;
    }

    private RestoreStatus.Plan verify() throws InvalidSpecException, IOException {
        RestoreSpec spec = RestoreSpec.of(restore);
        EtcdCluster cluster = cluster();
        if (cluster == null || cluster.isMarkedForDeletion()) {
            throw new AbsentException("spec.etcdCluster.name", "EtcdCluster", spec.cluster());
        }
        ClusterSpec clusterSpec = services.specOf(cluster);
        RestoreTarget target = new RestoreTarget(kubernetes, cluster);
        requireClaimable(target);
        RestoreHistory history = target.history();
        services.operator().image();
        write(RestoreStatus.VERIFYING, null);
        List<String> warnings = new ArrayList<>();
        BackupFetch.Fetched fetched = services.backups()
                .fetch(spec, namespace, text -> write(RestoreStatus.VERIFYING, text), warning -> {
                    if (warnings.size() < WARNINGS_MAX) {
                        warnings.add(warning);
                        services.events().warning(restore, "BackupWarning", warning);
                    }
                });
        Snapshot snapshot = fetched.snapshot();
        // Clients may have seen the revisions of an earlier restore of the same backup.
        long latest = Math.max(snapshot.revision(), history.revision());
        long revision = spec.revisionBump() == 0
                ? RestartRevision.alone(latest, services.clock().millis())
                : latest + spec.revisionBump();
        try {
            if (revision > RestartRevision.MAX) {
                throw new InvalidSpecException(
                        "spec.revisionBump",
                        "would raise the revision above " + RestartRevision.MAX + "; give a smaller number");
            }
            refuseNewerFormat(snapshot.storageVersion(), clusterSpec.members().level(), clusterSpec.levelField());
            services.server().offer(id, snapshot);
        } catch (InvalidSpecException | IOException | RuntimeException e) {
            Files.deleteIfExists(snapshot.file());
            throw e;
        }
        String member = new MemberPods(cluster, clusterSpec).newName();
        return new RestoreStatus.Plan(
                spec.cluster(),
                cluster.getMetadata().getUid(),
                member,
                snapshot.sha256(),
                snapshot.revision(),
                revision,
                fetched.index(),
                fetched.timeline(),
                warnings.isEmpty() ? null : warnings);
    }

    static void refuseNewerFormat(String storage, String level, String levelField) throws IOException {
        int needed = MemberImage.minorOf(storage).orElse(0);
        int running = MemberImage.minorOf(level).orElse(Integer.MAX_VALUE);
        if (needed > Math.max(UNVERSIONED_STORAGE_MINOR, running)) {
            throw new IOException("the backup has storage version " + storage + ", which etcd " + level
                    + " cannot read: raise " + levelField + " of the EtcdCluster");
        }
    }

    /** The claim of a restore that was deleted or has failed is taken over, but not a request to roll back. */
    private void requireClaimable(RestoreTarget target) throws IOException {
        if (target.claimedBy().equals(Rollback.REQUEST) && target.canRollBack()) {
            throw new IOException("stopped by a request to roll the EtcdCluster back");
        }
        if (target.claimedBy().isEmpty() || target.claimedBy().equals(id)) {
            return;
        }
        for (EtcdRestore other : kubernetes
                .resources(EtcdRestore.class)
                .inNamespace(namespace)
                .list()
                .getItems()) {
            if (other.getMetadata().getUid().equals(target.claimedBy()) && !RestoreReconciler.finished(other)) {
                throw new IOException("EtcdRestore " + other.getMetadata().getName()
                        + " is restoring this cluster; delete it first to use another backup");
            }
        }
    }

    private Optional<Duration> replaceMembers(RestoreStatus.Plan planned) throws InvalidSpecException, IOException {
        EtcdCluster cluster = cluster();
        if (cluster == null
                || cluster.isMarkedForDeletion()
                || !cluster.getMetadata().getUid().equals(planned.clusterUID())) {
            throw new IOException("EtcdCluster " + planned.cluster() + " was deleted during the restore");
        }
        RestoreTarget target = new RestoreTarget(kubernetes, cluster);
        if (target.restoredBy(id)) {
            finish(null);
            return Optional.empty();
        }
        if (!target.claimedBy().equals(id)) {
            requireClaimable(target);
            if (RestoreStatus.RESTORING.equals(restore.getStatus().phase())) {
                throw new IOException("the annotation " + EtcdCluster.RESTORE_ANNOTATION
                        + " was removed from the EtcdCluster, or changed");
            }
            RestoreSpec spec = RestoreSpec.of(restore);
            if (target.hasRun(spec)) {
                // Its twin has finished while the backup was verified. The next pass reports that.
                return Optional.of(POLL);
            }
            prepare(planned, cluster, RestoreStatus.VERIFIED);
            target.claim(id, spec, services.specOf(cluster).defaults());
        }
        if (!target.acknowledged(id)) {
            write(RestoreStatus.RESTORING, "waiting for the cluster's reconciler to pause");
            return Optional.of(POLL);
        }
        try {
            return seed(planned, target);
        } catch (InvalidSpecException | IOException e) {
            write(RestoreStatus.RESTORING, "will retry: " + Transfer.describe(e));
            return Optional.of(RETRY);
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                write(RestoreStatus.RESTORING, "will retry: " + ClusterObjects.describe(e));
            }
            throw e;
        }
    }

    private Optional<Duration> seed(RestoreStatus.Plan planned, RestoreTarget target)
            throws InvalidSpecException, IOException {
        Pod pod = kubernetes
                .pods()
                .inNamespace(namespace)
                .withName(planned.member())
                .get();
        if (SeedPod.ready(pod)) {
            target.release(id, planned.newRevision(), services.clock().instant());
            finish(null);
            return Optional.empty();
        }
        // All that can fail comes before the first deletion.
        Pod wanted = prepare(planned, target.cluster(), RestoreStatus.RESTORING);
        publish(SeedPod.secret(restore, planned, offer(planned, RestoreStatus.RESTORING)));
        MemberPods template = new MemberPods(target.cluster(), services.specOf(target.cluster()));
        String problem = pod == null ? "" : PodProblems.describe(pod).orElse("");
        if (pod == null) {
            wanted.getMetadata().getAnnotations().putAll(target.history().annotations());
            target.recordPreviousClaims();
            List<String> retained = target.removeMembersExcept(List.of(planned.member()));
            if (!retained.isEmpty()) {
                services.events()
                        .normal(restore, "VolumesRetained", "Kept the old claims " + String.join(", ", retained));
            }
            if (!target.ensureClaim(template, planned.member())) {
                write(RestoreStatus.RESTORING, "waiting for the deletion of claim " + planned.member());
                return Optional.of(POLL);
            }
            kubernetes.resource(wanted).create();
            services.events().normal(target.cluster(), "Restoring", "Replaced all members by " + planned.member());
        } else if (SeedPod.ended(pod) || (!problem.isEmpty() && template.outdated(pod))) {
            kubernetes.resource(pod).delete();
        } else {
            new ClusterObjects(kubernetes, target.cluster())
                    .openGate(pod, services.clock().instant());
        }
        write(
                RestoreStatus.RESTORING,
                "waiting for pod " + planned.member() + (problem.isEmpty() ? "" : ": " + problem));
        return Optional.of(POLL);
    }

    /** Offers the backup, and returns the first member's pod if the API server would accept all that it needs. */
    private Pod prepare(RestoreStatus.Plan planned, EtcdCluster cluster, String phase)
            throws InvalidSpecException, IOException {
        ClusterSpec spec = services.specOf(cluster);
        services.operator().scope().refuseOwnAccount(kubernetes, cluster, spec.pod());
        Pod pod = SeedPod.pod(cluster, spec, planned, id, services.operator().image());
        new DryRun(kubernetes, cluster, spec).check(pod, SeedPod.secret(restore, planned, offer(planned, phase)));
        return pod;
    }

    /** A new operator process downloads the backup again, and accepts only the same bytes. */
    private Ticket offer(RestoreStatus.Plan planned, String phase) throws InvalidSpecException, IOException {
        Optional<Ticket> ticket = services.server().ticket(id);
        if (ticket.isPresent()) {
            return ticket.get();
        }
        RestoreSpec spec = RestoreSpec.of(restore).at(planned);
        Snapshot snapshot = services.backups()
                .fetch(spec, namespace, text -> write(phase, text), warning -> {})
                .snapshot();
        try {
            if (!snapshot.sha256().equals(planned.sha256())) {
                throw new IOException("the backup has changed since it was verified; create a new EtcdRestore");
            }
            return services.server().offer(id, snapshot);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(snapshot.file());
            throw e;
        }
    }

    private void publish(Secret secret) {
        Secret stored = kubernetes.resource(secret).get();
        if (stored != null && secret.getData().equals(stored.getData())) {
            return;
        }
        if (stored != null) {
            kubernetes.resource(stored).delete();
        }
        kubernetes.resource(secret).create();
    }

    private void finish(@Nullable String failure) throws IOException {
        services.server().withdraw(id);
        if (plan != null) {
            kubernetes
                    .secrets()
                    .inNamespace(namespace)
                    .withName(SeedPod.secretName(plan))
                    .delete();
        }
        String phase = failure == null ? RestoreStatus.SUCCEEDED : RestoreStatus.FAILED;
        List<String> warnings = plan == null ? null : plan.warnings();
        String message = failure == null && warnings != null ? "warning: " + String.join("; ", warnings) : null;
        write(phase, failure, message);
        services.results().add(1, "result", failure == null ? "succeeded" : "failed");
        if (failure == null) {
            long revision = Objects.requireNonNull(plan).newRevision();
            services.events().normal(restore, "RestoreSucceeded", "The cluster serves from revision " + revision);
        } else {
            services.events().warning(restore, "RestoreFailed", failure);
        }
    }

    private void write(String phase, @Nullable String message) {
        String text = message == null ? null : message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
        write(phase, null, text);
    }

    private void write(String phase, @Nullable String failure, @Nullable String message) {
        RestoreStatus shown = restore.getStatus();
        RestoreStatus next = new RestoreStatus(
                phase,
                phase.equals(RestoreStatus.SUCCEEDED),
                failure,
                message,
                generation(),
                plan,
                shown == null ? null : shown.conditions());
        Statuses.write(kubernetes, restore, next.withConditions(services.clock().instant()));
    }

    private Long generation() {
        return restore.getMetadata().getGeneration();
    }
}
