package dev.quoin.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.restore.Rollback;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.runtime.Scope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One EtcdCluster in a namespace of a mock API server. */
final class MockCluster {
    private static final int PASSES_MAX = 100;

    final FakeEtcd etcd = new FakeEtcd();
    final Metrics metrics = new Metrics();
    final String namespace;
    Duration clockOffset = Duration.ZERO;
    boolean clusterWide;

    /** Whether new pods are ready at once. */
    boolean probesPass;

    /** Whether each pass has a new controller, as after a kill. */
    boolean restarts = true;

    /** Runs in each pass, once that has read the EtcdCluster. */
    Runnable afterRead = () -> {};

    private final KubernetesClient client;
    private final ClusterMetrics clusterMetrics = new ClusterMetrics(metrics);
    private final EtcdCluster template = new EtcdCluster();
    private ClusterController controller;
    private Pod operatorPod;

    MockCluster(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
        template.setMetadata(
                new ObjectMetaBuilder().withName("db").withNamespace(namespace).build());
    }

    /** Creates the cluster or replaces its spec, which is given as the fields of a YAML flow mapping. */
    void apply(String fields) {
        JsonNode spec = client.getKubernetesSerialization().unmarshal("---\n{" + fields + "}", JsonNode.class);
        if (resource() == null) {
            template.setSpec(spec);
            client.resource(template).create();
        } else {
            edit(cluster -> cluster.setSpec(spec));
        }
    }

    void edit(Consumer<EtcdCluster> change) {
        EtcdCluster cluster = resource();
        change.accept(cluster);
        client.resource(cluster).update();
    }

    EtcdCluster resource() {
        return client.resource(template).get();
    }

    ClusterStatus status() {
        return resource().getStatus();
    }

    ClusterStatus.Condition ready() {
        return StatusDraft.byType(status()).get("Ready");
    }

    /** Those other than {@link #ready}, as {@code type=status reason: message}. */
    List<String> conditions() {
        return status().conditions().stream()
                .filter(it -> !it.type().equals("Ready"))
                .map(it -> it.type() + "=" + it.status() + " " + it.reason()
                        + (it.message() == null ? "" : ": " + it.message()))
                .toList();
    }

    <T extends HasMetadata> List<T> all(Class<T> type) {
        return client.resources(type).inNamespace(namespace).list().getItems().stream()
                .filter(object -> !object.equals(operatorPod))
                .toList();
    }

    /** Creates or replaces the operator's own pod, which {@link #all} leaves out. */
    void operatorPod(String spec) {
        var pods = client.pods().inNamespace(namespace);
        pods.withName("operator").delete();
        String yaml = "---\n{metadata: {name: operator}, spec: " + spec + "}";
        operatorPod = pods.resource(client.getKubernetesSerialization().unmarshal(yaml, Pod.class))
                .create();
    }

    List<String> names(Class<? extends HasMetadata> type) {
        return all(type).stream().map(it -> it.getMetadata().getName()).sorted().toList();
    }

    Pod pod(String name) {
        return client.pods().inNamespace(namespace).withName(name).require();
    }

    List<String> events() {
        return client.v1().events().inNamespace(namespace).list().getItems().stream()
                .map(event -> event.getReason() + ": " + event.getMessage())
                .toList();
    }

    /** Starts the new pods, then reconciles once. */
    Optional<Duration> pass() {
        for (Pod pod : all(Pod.class)) {
            if (pod.getStatus() == null) {
                PodStatusBuilder status = new PodStatusBuilder().withPhase("Running");
                if (probesPass) {
                    status.addNewCondition()
                            .withType("Ready")
                            .withStatus("True")
                            .endCondition();
                }
                pod.setStatus(status.build());
                client.resource(pod).updateStatus();
            }
        }
        if (controller == null || restarts) {
            controller = new ClusterController(
                    client,
                    new OperatorPod(
                            client, new Scope(namespace, "operator", clusterWide), "", new InetSocketAddress(0)),
                    new Events(client, "operator"),
                    clusterMetrics,
                    etcd,
                    restores(),
                    () -> {
                        afterRead.run();
                        return Instant.now().plus(clockOffset);
                    });
        }
        return controller.reconcile(template);
    }

    private Restores restores() {
        return new Restores() {
            @Override
            public String attend(EtcdCluster cluster) {
                return "waiting for the restore";
            }

            @Override
            public void copyHistory(EtcdCluster cluster, List<HasMetadata> members) {
                new Rollback(client, new Events(client, "operator")).copyHistory(cluster, members);
            }
        };
    }

    boolean isDraining() {
        return status() != null && String.valueOf(status().reason()).contains("to leave the client Service");
    }

    /** Reconciles until a pass changes nothing. */
    void settle() {
        for (int i = 0; i < PASSES_MAX; i++) {
            if (pass().orElseThrow().toSeconds() > 0) {
                if (!isDraining()) {
                    return;
                }
                clockOffset = clockOffset.plusSeconds(30);
            }
        }
        throw new AssertionError("does not settle: " + etcd.calls);
    }
}
