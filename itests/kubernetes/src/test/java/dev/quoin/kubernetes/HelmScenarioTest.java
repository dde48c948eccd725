package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The chart, installed by the real helm, with a standby replica. */
final class HelmScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String HELM = Programs.beside(Programs.KUBECTL, "helm");
    private static final String CHART =
            Programs.MANIFESTS.resolve("helm/etcd-operator").toString();
    private static final String NAMESPACE = "charted";

    @Test
    void aStandbyTakesOverFromAKilledLeader() throws IOException {
        KUBERNETES.run(HELM, "lint", "--strict", CHART);
        KUBERNETES.createNamespace(NAMESPACE);
        String clusterWide = KUBERNETES.run(HELM, "template", "all", CHART, "-n", NAMESPACE, "--set=clusterWide=true");
        assertThat(clusterWide).contains("kind: ClusterRoleBinding", "-cluster-wide=true");
        KUBERNETES.run(HELM, "install", "etcd-operator", CHART, "-n", NAMESPACE, "--set=replicas=2");
        KUBERNETES.kubectl("rollout", "status", "deployment/etcd-operator", "-n", NAMESPACE, "--timeout=6m");
        Pod first = KUBERNETES.awaitOperator(NAMESPACE);

        KUBERNETES.worker(first).hold(true);
        KUBERNETES.worker(first).kill();
        String example = Files.readString(Programs.MANIFESTS.resolve("example-etcd-cluster.yaml"));
        KUBERNETES.apply(NAMESPACE, example.replace("size: 3", "size: 1"));
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "example");
        cluster.awaitSteady(1);
        assertThat(KUBERNETES.awaitOperator(NAMESPACE).getMetadata().getName())
                .isNotEqualTo(first.getMetadata().getName());

        KUBERNETES.run(HELM, "uninstall", "etcd-operator", "-n", NAMESPACE);
        eventually("the operator's end")
                .until(() -> KUBERNETES
                        .pods(NAMESPACE, Map.of("app", "etcd-operator"))
                        .isEmpty());
        assertThat(cluster.endpoints()).hasSize(1);
        cluster.delete();
    }
}
