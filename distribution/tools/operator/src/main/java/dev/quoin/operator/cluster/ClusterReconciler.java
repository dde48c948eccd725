package dev.quoin.operator.cluster;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.MissedEvents;
import dev.quoin.operator.runtime.OperatorPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.filter.OnUpdateFilter;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Runs a pass when a cluster or one of its pods changes, and periodically. There is no finalizer: Kubernetes deletes a
 * cluster's pods and Services by their owner references, also while no operator runs.
 */
@ControllerConfiguration(
        generationAwareEventProcessing = false,
        triggerReconcilerOnAllEvents = true,
        informer = @Informer(onUpdateFilter = ClusterReconciler.IgnoreStatus.class),
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
public final class ClusterReconciler implements Reconciler<EtcdCluster> {
    private final ClusterController controller;
    private final MissedEvents<EtcdCluster> missed = new MissedEvents<>();

    public ClusterReconciler(
            KubernetesClient kubernetes, OperatorPod operator, Events events, Metrics metrics, Restores restores) {
        controller = new ClusterController(
                kubernetes,
                operator,
                events,
                new ClusterMetrics(metrics),
                GrpcEtcdAdmin::connect,
                restores,
                Clock.systemUTC());
    }

    @Override
    public UpdateControl<EtcdCluster> reconcile(EtcdCluster cluster, Context<EtcdCluster> context) {
        missed.reconciling(cluster, context.isPrimaryResourceDeleted());
        UpdateControl<EtcdCluster> control = UpdateControl.noUpdate();
        return controller.reconcile(cluster).map(control::rescheduleAfter).orElse(control);
    }

    @Override
    public List<EventSource<?, EtcdCluster>> prepareEventSources(EventSourceContext<EtcdCluster> context) {
        InformerEventSourceConfiguration<Pod> pods = InformerEventSourceConfiguration.from(Pod.class, EtcdCluster.class)
                .withLabelSelector("app=etcd," + Labels.CLUSTER)
                .withNamespacesInheritedFromController()
                .build();
        return List.of(new InformerEventSource<>(pods, context), missed.source(context));
    }

    /** The operator's own writes of the status start no pass. */
    public static final class IgnoreStatus implements OnUpdateFilter<EtcdCluster> {
        @Override
        public boolean accept(EtcdCluster next, EtcdCluster previous) {
            return !Objects.equals(
                            next.getMetadata().getGeneration(),
                            previous.getMetadata().getGeneration())
                    || !Objects.equals(
                            next.getMetadata().getUid(), previous.getMetadata().getUid())
                    || !Objects.equals(
                            next.getMetadata().getAnnotations(),
                            previous.getMetadata().getAnnotations());
        }
    }
}
