package dev.quoin.operator.restore;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.ArchiveKeys;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.MissedEvents;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.runtime.Statuses;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each EtcdRestore once. It belongs to the operator that manages its cluster, so it needs no scope annotation. */
@ControllerConfiguration(triggerReconcilerOnAllEvents = true)
public final class RestoreReconciler implements Reconciler<EtcdRestore>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreReconciler.class);
    private static final Duration AFTER_CONFLICT = Duration.ofSeconds(1);
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(15);

    private final RestoreServices services;
    private final Scope scope;
    private final InstantSource clock;
    private final MissedEvents<EtcdRestore> missed = new MissedEvents<>();

    public RestoreReconciler(
            KubernetesClient kubernetes,
            Scope scope,
            Metrics metrics,
            Stores stores,
            WorkDirectory work,
            OperatorPod operator,
            InstantSource clock) {
        this(
                kubernetes,
                scope,
                metrics,
                new BackupFetch(stores, new ArchiveKeys(kubernetes), work),
                operator,
                new BackupServer(operator, ServerIdentity::generate),
                clock);
    }

    RestoreReconciler(
            KubernetesClient kubernetes,
            Scope scope,
            Metrics metrics,
            BackupFetch backups,
            OperatorPod operator,
            BackupServer server,
            InstantSource clock) {
        Metrics.Family results = metrics.counter("etcd_operator_restores_total", "Restores that finished, by result");
        results.add(0, "result", "succeeded");
        results.add(0, "result", "failed");
        this.services = new RestoreServices(
                kubernetes, new Events(kubernetes, scope.podName()), results, backups, server, operator, clock);
        this.scope = scope;
        this.clock = clock;
    }

    @Override
    public UpdateControl<EtcdRestore> reconcile(EtcdRestore restore, Context<EtcdRestore> context) throws IOException {
        missed.reconciling(restore, context.isPrimaryResourceDeleted());
        UpdateControl<EtcdRestore> control = UpdateControl.noUpdate();
        try {
            return reconcile(restore).map(control::rescheduleAfter).orElse(control);
        } catch (KubernetesClientException e) {
            // The SDK would give up after a few attempts, and leave the cluster without members.
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                return control.rescheduleAfter(AFTER_CONFLICT);
            }
            services.events().warning(restore, "RestoreDelayed", String.valueOf(e.getMessage()));
            return control.rescheduleAfter(AFTER_REFUSAL);
        }
    }

    @Override
    public List<EventSource<?, EtcdRestore>> prepareEventSources(EventSourceContext<EtcdRestore> context) {
        return List.of(missed.source(context));
    }

    /** Returns when to look again. */
    Optional<Duration> reconcile(EtcdRestore known) throws IOException {
        EtcdRestore restore = Statuses.current(services.kubernetes(), known).orElse(null);
        if (restore != null && !finished(restore)) {
            RestoreRun run = new RestoreRun(services, restore);
            EtcdCluster cluster = cluster(run);
            if (cluster == null || scope.manages(cluster)) {
                return run.advance(clock.instant());
            }
        }
        services.server().withdraw(known.getMetadata().getUid());
        if (restore != null && finished(restore)) {
            // A status that an earlier operator has written has no conditions yet.
            Statuses.write(services.kubernetes(), restore, restore.getStatus().withConditions(clock.instant()));
            rememberEarlier(restore);
        }
        return Optional.empty();
    }

    /** Operators before 2.0 kept no record of a restore without an ID. */
    private void rememberEarlier(EtcdRestore restore) {
        EtcdCluster cluster = restore.getStatus().succeeded() ? cluster(new RestoreRun(services, restore)) : null;
        RestoreStatus.Plan plan = restore.getStatus().plan();
        if (cluster == null
                || !scope.manages(cluster)
                || (plan != null
                        && !plan.clusterUID().equals(cluster.getMetadata().getUid()))) {
            return;
        }
        try {
            new RestoreTarget(services.kubernetes(), cluster).remember(RestoreSpec.of(restore));
        } catch (InvalidSpecException e) {
            LOG.debug("the spec of a finished restore cannot run again", e);
        }
    }

    private static @Nullable EtcdCluster cluster(RestoreRun run) {
        try {
            return run.cluster();
        } catch (InvalidSpecException e) {
            // The run reports it.
            return null;
        }
    }

    static boolean finished(EtcdRestore restore) {
        return restore.getStatus() != null
                && restore.getStatus().finished(restore.getMetadata().getGeneration());
    }

    @Override
    public void close() throws IOException {
        services.server().close();
    }
}
