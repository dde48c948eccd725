package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.Metrics.Family;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The metrics of coreos's operator, and the members of each cluster. */
final class ClusterMetrics {
    private static final String CONTROLLER = "etcd_operator_controller_clusters";
    private static final String CLUSTER = "etcd_operator_cluster_";

    private final Family total;
    private final Family created;
    private final Family deleted;
    private final Family modified;
    private final Family failed;
    private final Family duration;
    private final Family reconcileFailed;
    private final Family desired;

    /** The gauges that each cluster has, and how its status gives their values. */
    private final Map<Family, ToIntFunction<ClusterStatus>> gauges;

    /** By namespace and name. */
    private final Map<List<String>, Long> generations = new HashMap<>();

    ClusterMetrics(Metrics metrics) {
        total = metrics.gauge(CONTROLLER, "Number of clusters managed by the controller");
        created = metrics.counter(CONTROLLER + "_created", "Total number of clusters created");
        deleted = metrics.counter(CONTROLLER + "_deleted", "Total number of clusters deleted");
        modified = metrics.counter(CONTROLLER + "_modified", "Total number of clusters modified");
        failed = metrics.counter(CONTROLLER + "_failed", "Total number of clusters failed");
        duration = metrics.histogram(CLUSTER + "reconcile_duration", "Duration of a reconcile in seconds");
        reconcileFailed = metrics.counter(CLUSTER + "reconcile_failed", "Total number of failed reconciles");
        desired = metrics.gauge(CLUSTER + "desired_members", "Number of members that the spec asks for");
        gauges = Map.of(
                metrics.gauge(CLUSTER + "ready_members", "Number of healthy voting members"),
                ClusterStatus::readyMembers,
                metrics.gauge(CLUSTER + "invalid_spec", "1 while the spec cannot be applied"),
                status -> StatusDraft.byType(status).containsKey(StatusDraft.INVALID_SPEC) ? 1 : 0,
                metrics.gauge(CLUSTER + "rollout_stopped", "1 while a rollout is stopped"),
                status -> StatusDraft.stopped(status) ? 1 : 0,
                metrics.gauge(CLUSTER + "alarms", "Number of raised alarms"),
                status -> status.alarms() == null ? 0 : status.alarms().size());
        List.of(total, created, deleted, modified, failed).forEach(family -> family.set(0));
    }

    synchronized void reconciled(EtcdCluster cluster, double seconds, ClusterStatus status) {
        List<String> key = key(cluster);
        long generation = Labels.generation(cluster);
        Long before = generations.put(key, generation);
        if (before == null) {
            created.add(1);
        } else if (before != generation) {
            modified.add(1);
        }
        total.set(generations.size());
        duration.observe(seconds, "ClusterName", key.get(1));
        int size =
                cluster.getSpec() == null ? 0 : cluster.getSpec().path("size").asInt();
        desired.set(size, "ClusterName", key.get(1), "Namespace", key.get(0));
        gauges.forEach((gauge, value) ->
                gauge.set(value.applyAsInt(status), "ClusterName", key.get(1), "Namespace", key.get(0)));
    }

    synchronized void forget(EtcdCluster cluster) {
        List<String> key = key(cluster);
        if (generations.remove(key) != null) {
            deleted.add(1);
            total.set(generations.size());
            duration.remove("ClusterName", key.get(1));
            desired.remove("ClusterName", key.get(1), "Namespace", key.get(0));
            gauges.keySet().forEach(gauge -> gauge.remove("ClusterName", key.get(1), "Namespace", key.get(0)));
        }
    }

    void clusterFailed() {
        failed.add(1);
    }

    /** Takes one of a few fixed reasons. */
    void reconcileFailed(String reason) {
        reconcileFailed.add(1, "Reason", reason);
    }

    private static List<String> key(EtcdCluster cluster) {
        return List.of(
                cluster.getMetadata().getNamespace(), cluster.getMetadata().getName());
    }
}
