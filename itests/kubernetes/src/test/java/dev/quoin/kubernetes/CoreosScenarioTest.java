package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.itests.support.Http;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The steps and manifests of a user of coreos's operator: cluster-wide, with etcd 3.3, which has no learners. */
@Tag("long")
final class CoreosScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String DEPLOYMENT = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: etcd-operator, namespace: operator, labels: {app: etcd-operator}}
            spec:
              replicas: 1
              selector: {matchLabels: {app: etcd-operator}}
              template:
                metadata: {labels: {app: etcd-operator}}
                spec:
                  containers:
                  - name: etcd-operator
                    image: registry.example/quoin:v3.5.0
                    command: [etcd-operator, -cluster-wide]
                    env:
                    - {name: MY_POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
                    - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            """;
    private static final String CLUSTER = """
            apiVersion: "etcd.database.coreos.com/v1beta2"
            kind: "EtcdCluster"
            metadata:
              name: "default-etcd-cluster"
              annotations:
                etcd.database.coreos.com/scope: clusterwide
              namespace: etcd
            spec:
              size: 3
              version: "v3.3.15"
              repository: registry.example/etcd
              pod:
                busyboxImage: registry.example/busybox:1
            """;

    @Test
    void deploysUsesRepairsAndDeletesACluster() throws IOException {
        assumeTrue(Node.hasEtcd("3.3.15"), "run itests/compat/peers/build");
        Pod operator = deployOperator();
        KUBERNETES.createNamespace("etcd");
        ManagedCluster ignored = KUBERNETES.cluster("etcd", "not-annotated");
        ignored.create("size: 1");
        KUBERNETES.apply("etcd", CLUSTER);
        ManagedCluster cluster = KUBERNETES.cluster("etcd", "default-etcd-cluster");
        cluster.awaitSteady(3);

        assertThat(KUBERNETES
                        .kubectl("get", "pods", "-n", "etcd", "--no-headers")
                        .lines())
                .hasSize(3)
                .allMatch(line -> line.matches("default-etcd-cluster-\\w{10} +1/1 +Running .*"));
        assertThat(KUBERNETES.kubectl("get", "services", "-n", "etcd"))
                .containsPattern("default-etcd-cluster +ClusterIP +None +<none> +2379/TCP,2380/TCP")
                .containsPattern("default-etcd-cluster-client +ClusterIP +10\\S+ +<none> +2379/TCP");
        assertThat(KUBERNETES.kubectl("get", "etcd", "-n", "etcd"))
                .containsPattern("NAME +SIZE +READY +VERSION +PHASE +AGE")
                .containsPattern("default-etcd-cluster +3 +3 +3.3.15 +Running");
        assertThat(ignored.resource().getStatus()).isNull();
        assertThat(etcdctl(cluster.pods().get(0), "endpoint", "health")).contains("is healthy");
        assertThat(etcdctl(cluster.pods().get(1), "put", "foo", "bar")).isEqualTo("OK\n");
        assertThat(etcdctl(cluster.pods().get(2), "get", "foo")).isEqualTo("foo\nbar\n");
        String leader = cluster.status().leader();
        // The node has a default storage class, so the member would restart on its claim.
        KUBERNETES.kubectl("delete", "-n", "etcd", "pvc/" + leader, "pod/" + leader);
        cluster.awaitRemoval(leader);
        cluster.awaitSteady(3);
        assertThat(cluster.pods())
                .allSatisfy(pod -> assertThat(etcdctl(pod, "get", "foo")).isEqualTo("foo\nbar\n"));
        String metrics = "http://" + operator.getStatus().getPodIP() + ":8080/metrics";
        assertThat(Http.get(metrics))
                .contains("\netcd_operator_controller_clusters 1\n")
                .contains("etcd_operator_cluster_reconcile_duration_count{ClusterName=\"default-etcd-cluster\"}");

        cluster.delete();
        eventually("the metric").until(() -> Http.get(metrics).contains("controller_clusters_deleted 1\n"));
        KUBERNETES.kubectl("delete", "deployment", "etcd-operator", "-n", "operator");
        eventually("the operator's end")
                .until(() -> KUBERNETES.pods("operator", Map.of()).isEmpty());
        KUBERNETES.kubectl("delete", "lease", "etcd-operator", "-n", "operator");
        KUBERNETES.kubectl("delete", "crd", "etcdclusters.etcd.database.coreos.com");
        KUBERNETES.kubectl("delete", "clusterrole,clusterrolebinding", "etcd-operator");
    }

    private static Pod deployOperator() {
        KUBERNETES.createNamespace("operator", "baseline");
        assertThat(KUBERNETES.createRole("operator"))
                .contains("clusterrole.rbac.authorization.k8s.io/etcd-operator created");
        KUBERNETES.apply("operator", DEPLOYMENT);
        Pod operator = KUBERNETES.awaitOperator("operator");
        assertThat(KUBERNETES.kubectl("get", "customresourcedefinitions"))
                .contains("etcdclusters.etcd.database.coreos.com");
        String elected = operator.getMetadata().getName() + " became leader";
        eventually("the election's event")
                .until(() -> KUBERNETES.events("operator", "etcd-operator").contains("LeaderElection: " + elected));
        assertThat(KUBERNETES.log(operator, "etcd-operator")).contains("etcd-operator Version: ", elected);
        return operator;
    }

    private static String etcdctl(Pod pod, String... arguments) {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--command-timeout=60s", "--dial-timeout=60s"));
        command.add("--endpoints=" + pod.getStatus().getPodIP() + ":2379");
        command.addAll(List.of(arguments));
        return Programs.output(command, Map.of("ETCDCTL_API", "3"), "");
    }
}
