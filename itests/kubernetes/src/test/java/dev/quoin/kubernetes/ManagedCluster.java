package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.EtcdConnection;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** An EtcdCluster as its user sees it. */
record ManagedCluster(Kubernetes kubernetes, String namespace, String name) {
    /** Takes the spec in YAML. What that leaves out has coreos's defaults, such as an emptyDir. */
    void create(String spec) {
        kubernetes.apply(namespace, """
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: EtcdCluster
                metadata: {name: %s, annotations: {etcd.database.coreos.com/defaults: '{}'}}
                spec:
                %s""".formatted(name, spec.indent(2)));
    }

    /** Merges JSON into the spec. */
    void patch(String spec) {
        kubernetes.kubectl("patch", "-n", namespace, "etcd", name, "--type=merge", "-p", "{\"spec\":" + spec + "}");
    }

    /** Deletes it with its data, and waits until its objects are gone. */
    void delete() {
        deleteResource();
        kubernetes.kubectl("delete", "-n", namespace, "pvc,secrets", "-l", "etcd_cluster=" + name);
    }

    /** Deletes only the EtcdCluster, and waits until Kubernetes has deleted what that owns. */
    void deleteResource() {
        kubernetes.kubectl("delete", "-n", namespace, "etcd", name);
        eventually("the end of the pods").until(() -> pods().isEmpty());
        eventually("deletion")
                .until(() -> kubernetes
                        .kubectl("get", "services,pdb", "-n", namespace, "-l", "etcd_cluster=" + name, "-o", "name")
                        .isBlank());
    }

    EtcdCluster resource() {
        return kubernetes
                .client()
                .resources(EtcdCluster.class)
                .inNamespace(namespace)
                .withName(name)
                .require();
    }

    ClusterStatus status() {
        return Objects.requireNonNullElse(resource().getStatus(), ClusterStatus.EMPTY);
    }

    List<Pod> pods() {
        return kubernetes.pods(namespace, Map.of("etcd_cluster", name));
    }

    Pod pod(String member) {
        return kubernetes
                .client()
                .pods()
                .inNamespace(namespace)
                .withName(member)
                .require();
    }

    List<PersistentVolumeClaim> claims() {
        return kubernetes
                .client()
                .persistentVolumeClaims()
                .inNamespace(namespace)
                .withLabel("etcd_cluster", name)
                .list()
                .getItems();
    }

    /** Runs etcdctl in a member's pod. */
    String etcdctl(String... arguments) {
        List<String> exec = List.of(
                "exec",
                "-n",
                namespace,
                "service/" + name + "-client",
                "-c",
                "etcd",
                "--",
                "etcdctl",
                "--command-timeout=60s",
                "--dial-timeout=60s");
        return kubernetes.kubectl(Programs.command(exec, arguments).toArray(String[]::new));
    }

    /** Waits as a user does, with one {@code kubectl wait}. */
    void awaitReady() {
        try {
            kubernetes.kubectl("wait", "-n", namespace, "--for=condition=Ready", "etcd/" + name, "--timeout=6m");
        } catch (IllegalStateException e) {
            throw new AssertionError("not ready: " + status(), e);
        }
    }

    /** Waits until the rollout of the latest spec has stopped, with the given texts in its message. */
    void awaitStop(String... texts) {
        long generation = resource().getMetadata().getGeneration();
        eventually("the stop")
                .untilAsserted(() -> assertThat(status().conditions()).anySatisfy(condition -> {
                    assertThat(condition.reason()).isEqualTo("RolloutStopped");
                    assertThat(condition.observedGeneration()).isEqualTo(generation);
                    assertThat(condition.message()).contains(texts);
                }));
    }

    /** Waits until a member has been removed as dead. */
    void awaitRemoval(String member) {
        eventually("the removal")
                .until(() ->
                        events().contains("Replacing Dead Member: The dead member " + member + " is being replaced"));
    }

    /** These are the only voters, and they take a write. */
    void assertServedBy(List<String> members) throws IOException {
        eventually("the status").untilAsserted(() -> {
            ClusterStatus status = status();
            assertThat(status.size()).isEqualTo(members.size());
            assertThat(status.members().ready()).isEqualTo(members);
        });
        assertThat(status().alarms()).isNull();
        try (EtcdConnection etcd = connect()) {
            etcd.client().put("during", "1").join();
        }
    }

    void awaitReason(String text) {
        eventually("the reason")
                .untilAsserted(() -> assertThat(status().reason()).contains(text));
    }

    static List<String> names(List<? extends HasMetadata> objects) {
        return objects.stream()
                .map(object -> object.getMetadata().getName())
                .sorted()
                .toList();
    }

    List<String> events() {
        return kubernetes.events(namespace, name);
    }

    /** Waits until the cluster matches its latest spec, with the given number of healthy members and ready pods. */
    void awaitSteady(int size) {
        eventually(size + " members of " + name).untilAsserted(() -> {
            EtcdCluster cluster = resource();
            ClusterStatus status = Objects.requireNonNullElse(cluster.getStatus(), ClusterStatus.EMPTY);
            assertThat(status)
                    .matches(it ->
                            it.observedGeneration() == cluster.getMetadata().getGeneration())
                    .matches(it -> "Running".equals(it.phase()) && it.size() == size && it.readyMembers() == size);
            assertThat(status.conditions())
                    .map(it -> it.type() + "=" + it.status())
                    .containsExactly("Available=True", "Ready=True");
            List<Pod> pods = pods();
            assertThat(names(pods)).isEqualTo(status.members().ready());
            assertThat(names(pods.stream().filter(Readiness::isPodReady).toList()))
                    .hasSize(size);
        });
    }

    /** The client URLs of the ready pods, which the client service would route to. */
    List<String> endpoints() {
        String scheme = operatorSecret().isEmpty() ? "http://" : "https://";
        return names(pods().stream().filter(Readiness::isPodReady).toList()).stream()
                .map(pod -> scheme + String.join(".", pod, name, namespace, "svc") + ":2379")
                .toList();
    }

    private String operatorSecret() {
        return resource().getSpec().at("/TLS/static/operatorSecret").asText();
    }

    EtcdConnection connect() throws IOException {
        String secretName = operatorSecret();
        Secret tls = secretName.isEmpty()
                ? null
                : kubernetes
                        .client()
                        .secrets()
                        .inNamespace(namespace)
                        .withName(secretName)
                        .require();
        return EtcdConnection.open(Client.builder().endpoints(endpoints()), tls);
    }
}
