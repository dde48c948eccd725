package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.Planner;
import dev.quoin.operator.plan.Step;
import dev.quoin.operator.plan.UnhealthyTimer;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.runtime.Scope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One pass over a cluster: observe, plan, execute one step, write the status. */
final class ClusterController {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterController.class);
    private static final Duration AFTER_STEP = Duration.ofMillis(250);
    private static final Duration WAITING = Duration.ofSeconds(2);
    private static final Duration IDLE = Duration.ofSeconds(8);
    private static final Step REPAIRING =
            new Step.Wait("repairing the cluster with the previous spec, since the rollout has stopped");

    /** With "-client" it must be the name of a Service. */
    private static final Pattern NAME = Pattern.compile("[a-z]([a-z0-9-]{0,54}[a-z0-9])?");

    private final KubernetesClient kubernetes;
    private final Scope scope;
    private final ClusterDefaults defaults;
    private final Events events;
    private final ClusterMetrics metrics;
    private final EtcdAdmin.Connector connector;
    private final Restores restores;
    private final InstantSource clock;

    /** By the cluster's namespace and name. */
    private final Map<String, UnhealthyTimer> timers = new ConcurrentHashMap<>();

    ClusterController(
            KubernetesClient kubernetes,
            OperatorPod operator,
            Events events,
            ClusterMetrics metrics,
            EtcdAdmin.Connector connector,
            Restores restores,
            InstantSource clock) {
        this.kubernetes = kubernetes;
        this.scope = operator.scope();
        this.defaults = new ClusterDefaults(kubernetes, operator);
        this.events = events;
        this.metrics = metrics;
        this.connector = connector;
        this.restores = restores;
        this.clock = clock;
    }

    /** Returns the time until the next pass, or nothing if the cluster is gone or not this operator's. */
    Optional<Duration> reconcile(EtcdCluster cached) {
        long start = System.nanoTime();
        // A cached status could lack the record that the cluster was bootstrapped.
        EtcdCluster cluster = kubernetes.resource(cached).get();
        if (cluster == null || cluster.isMarkedForDeletion() || !scope.manages(cluster)) {
            metrics.forget(cached);
            timers.remove(key(cached));
            return Optional.empty();
        }
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        StatusDraft status = new StatusDraft(cluster, now);
        Duration delay;
        try {
            delay = control(cluster, status, now);
        } catch (InvalidSpecException e) {
            status.invalid(String.valueOf(e.getMessage()));
            metrics.reconcileFailed("invalid spec");
            delay = IDLE;
        } catch (IOException e) {
            status.reason(String.valueOf(e.getMessage()));
            metrics.reconcileFailed("etcd request failed");
            delay = WAITING;
        } catch (KubernetesClientException e) {
            status.reason(ClusterObjects.describe(e));
            metrics.reconcileFailed("Kubernetes request failed");
            delay = WAITING;
        }
        if (!status.isObserved()) {
            observeWithoutSpec(cluster, status, now);
        }
        ClusterStatus next = status.build();
        boolean written = publish(cluster, status.previous(), next);
        metrics.reconciled(cluster, (System.nanoTime() - start) / 1e9, next);
        return Optional.of(written ? delay : AFTER_STEP);
    }

    private void observeWithoutSpec(EtcdCluster cluster, StatusDraft status, Instant now) {
        try {
            Observation seen =
                    new ClusterObserver(cluster, new ClusterObjects(kubernetes, cluster), connector).withoutSpec();
            status.observedWithoutSpec(seen, seen.state(status.bootstrapped(), now));
        } catch (InvalidSpecException | KubernetesClientException e) {
            log(cluster, "error", String.valueOf(e.getMessage()), "cannot observe the cluster");
        }
    }

    private Duration control(EtcdCluster cluster, StatusDraft status, Instant now)
            throws InvalidSpecException, IOException {
        String restore = Labels.annotation(cluster, EtcdCluster.RESTORE_ANNOTATION);
        if (!restore.isEmpty()) {
            status.restoring(restore);
        }
        ClusterObjects objects = new ClusterObjects(kubernetes, cluster);
        objects.disownClaims();
        if (!NAME.matcher(cluster.getMetadata().getName()).matches()) {
            throw new InvalidSpecException(
                    "metadata.name", "must start with a letter and have at most 56 letters, digits and hyphens");
        }
        ClusterSpec spec = defaults.specOf(cluster);
        status.paused(spec.paused());
        if (!restore.isEmpty() || !spec.paused()) {
            objects.ensureServices(spec.pod()).ifPresent(status::invalid);
        }
        if (!restore.isEmpty() || spec.paused()) {
            timers.remove(key(cluster));
        }
        if (!restore.isEmpty()) {
            status.reason(restores.attend(cluster));
            return IDLE;
        }
        scope.refuseOwnAccount(kubernetes, cluster, spec.pod());
        String tls = status.previous().tls();
        if (tls != null && !tls.equals(spec.tls().mode())) {
            throw new InvalidSpecException(
                    "spec.TLS",
                    "cannot be turned on or off in a running cluster, whose TLS is \"" + tls
                            + "\"; apply the previous value");
        }
        List<Pod> labeled = objects.labeled(Pod.class);
        Map<String, Pod> pods = objects.owned(labeled);
        if (!status.bootstrapped()
                && labeled.stream()
                        .anyMatch(pod -> ClusterObjects.isMember(pod)
                                && !pods.containsKey(pod.getMetadata().getName()))) {
            status.reason(
                    "waiting for the pods of a previous cluster of this name to be deleted; delete those on lost nodes with --force");
            return WAITING;
        }
        Map<String, PersistentVolumeClaim> claims = objects.claims();
        // Before any step, so that a new member has the history before an old one leaves.
        restores.copyHistory(
                cluster,
                Stream.<HasMetadata>concat(pods.values().stream(), claims.values().stream())
                        .toList());
        if (predatesSecurityDefaults(cluster, pods, claims)) {
            objects.annotate(cluster, Map.of(Labels.SECURITY_DEFAULTS, "false"));
            return AFTER_STEP;
        }
        if (status.bootstrapped() && ClusterDefaults.isMissingIn(cluster, spec.defaults())) {
            objects.annotate(
                    cluster, Map.of(Defaults.ANNOTATION, spec.defaults().annotation()));
        }
        try {
            objects.ensureMemberSecrets(spec);
        } catch (InvalidSpecException e) {
            // Running members keep their files, so only the steps that need a Secret are refused.
            status.invalid(String.valueOf(e.getMessage()));
        }
        ClusterObserver observer = new ClusterObserver(cluster, objects, connector);
        try (EtcdAdmin etcd = observer.connect(spec, pods)) {
            return step(observer.observe(etcd, spec, pods, claims), objects, etcd, status, now);
        }
    }

    /** Another user might not be able to run the image or write to the storage of a cluster that works today. */
    private static boolean predatesSecurityDefaults(
            EtcdCluster cluster, Map<String, Pod> pods, Map<String, PersistentVolumeClaim> claims) {
        return !Labels.annotation(cluster, Labels.SECURITY_DEFAULTS).matches("true|false")
                && !(pods.isEmpty() && claims.isEmpty())
                && Stream.<HasMetadata>concat(pods.values().stream(), claims.values().stream())
                        .noneMatch(member -> Labels.annotation(member, Labels.SECURITY_DEFAULTS)
                                .equals("true"));
    }

    private Duration step(Observation seen, ClusterObjects objects, EtcdAdmin etcd, StatusDraft status, Instant now)
            throws InvalidSpecException, IOException {
        ClusterState state = timers.computeIfAbsent(key(seen.cluster()), key -> new UnhealthyTimer())
                .observe(
                        seen.state(status.bootstrapped(), now),
                        seen.term(),
                        now,
                        Duration.ofSeconds(seen.spec().unhealthyTimeoutInSecond()),
                        Duration.ofSeconds(seen.spec().startupTimeoutInSecond()));
        Step step = Planner.next(state);
        RolloutFallback fallback = new RolloutFallback(seen, state);
        Optional<Observation> previous = status.isStopped() ? fallback.insteadOf(step) : Optional.empty();
        status.observed(seen, state, previous.isPresent() ? REPAIRING : step);
        if (seen.spec().paused()) {
            return IDLE;
        }
        if (previous.isPresent()) {
            scope.refuseOwnAccount(
                    kubernetes, seen.cluster(), previous.get().spec().pod());
            state = state.withPodsOf(previous.get().state(state.bootstrapped(), now));
            step = Planner.next(state);
        }
        fallback.remember(step, objects);
        if (state.quorum()) {
            // Learners are included, so that the budget is already right when one is promoted.
            objects.ensureBudget(
                    seen.spec().disruptionBudget(),
                    ClusterState.majority(state.members().size()));
        }
        if (step instanceof Step.QuorumLost) {
            metrics.reconcileFailed("lost quorum");
            return IDLE;
        }
        if (step instanceof Step.Done || step instanceof Step.Stop) {
            return IDLE;
        }
        if (step instanceof Step.Wait) {
            return WAITING;
        }
        log(seen.cluster(), "step", step.toString(), "changing the cluster");
        new StepRunner(previous.orElse(seen), state, objects, etcd, events).run(step, now);
        return AFTER_STEP;
    }

    /** Returns false if the resource was changed or deleted meanwhile. */
    private boolean publish(EtcdCluster cluster, ClusterStatus previous, ClusterStatus next) {
        if (next.equals(previous)) {
            return true;
        }
        cluster.setStatus(next);
        try {
            kubernetes.resource(cluster).updateStatus();
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                return false;
            }
            throw e;
        }
        boolean failed = StatusDraft.FAILED.equals(next.phase()) && !StatusDraft.FAILED.equals(previous.phase());
        if (failed) {
            metrics.clusterFailed();
        }
        String reason = next.reason();
        if (reason != null && !reason.equals(previous.reason())) {
            if (StatusDraft.byType(next).containsKey(StatusDraft.INVALID_SPEC)) {
                events.warning(cluster, "Invalid Spec", reason);
            } else if (StatusDraft.stopped(next) && !StatusDraft.stopped(previous)) {
                events.warning(cluster, "Rollout Stopped", reason);
            } else if (failed) {
                events.warning(cluster, "Quorum Lost", reason);
            } else {
                log(cluster, "reason", reason, "the cluster does not match its spec yet");
            }
        }
        return true;
    }

    private static String key(EtcdCluster cluster) {
        return cluster.getMetadata().getNamespace() + "/"
                + cluster.getMetadata().getName();
    }

    private static void log(EtcdCluster cluster, String key, String value, String message) {
        LOG.atInfo().addKeyValue("name", key(cluster)).addKeyValue(key, value).log(message);
    }
}
