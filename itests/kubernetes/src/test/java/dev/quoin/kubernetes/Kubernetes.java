package dev.quoin.kubernetes;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A Kubernetes cluster for the tests of one class: {@code @RegisterExtension static final Kubernetes}. */
final class Kubernetes implements BeforeAllCallback, AfterAllCallback {
    private final Thread cleanup = new Thread(this::stop);
    private Path directory;
    private ControlPlane controlPlane;
    private Kubelet kubelet;

    /** Waits as long as several JVMs may need to start on a loaded machine. */
    static ConditionFactory eventually(String what) {
        return await(what).atMost(Duration.ofMinutes(6)).pollInterval(Duration.ofSeconds(1));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        directory = Files.createTempDirectory("kubernetes");
        Files.writeString(Programs.HOSTS, "127.0.0.1 localhost\n");
        controlPlane = new ControlPlane(directory);
        kubelet = new Kubelet(controlPlane, directory.resolve("node"));
        Runtime.getRuntime().addShutdownHook(cleanup);
        controlPlane.start();
        kubelet.start();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        Runtime.getRuntime().removeShutdownHook(cleanup);
        stop();
        delete(directory);
    }

    private void stop() {
        kubelet.close();
        controlPlane.close();
    }

    static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** The administrator's client. */
    KubernetesClient client() {
        return controlPlane.client();
    }

    /** The stand-in that runs a pod. */
    PodWorker worker(Pod pod) {
        return kubelet.worker(pod);
    }

    /** A scratch directory that is deleted with the cluster. */
    Path directory() {
        return directory;
    }

    String kubectl(String... arguments) {
        return controlPlane.kubectl("", arguments);
    }

    String apply(String namespace, String yaml) {
        return controlPlane.kubectl(yaml, "apply", "-n", namespace, "-f", "-");
    }

    /** Runs a program that must succeed, with the administrator's kubeconfig. */
    String run(String... command) {
        return Programs.output(List.of(command), controlPlane.variables(), "");
    }

    void createNamespace(String name) {
        kubectl("create", "namespace", name);
        eventually("the default service account")
                .until(() -> client().serviceAccounts()
                                .inNamespace(name)
                                .withName("default")
                                .get()
                        != null);
    }

    String createRole(String namespace) {
        return run("bash", Programs.MANIFESTS.resolve("rbac/create_role.sh").toString(), "--namespace=" + namespace);
    }

    /** Installs the distribution's role and Deployment in a new namespace, and waits for the operator. */
    void installOperator(String namespace) throws IOException {
        installOperator(namespace, Files.readString(Programs.MANIFESTS.resolve("deployment.yaml")));
    }

    void installOperator(String namespace, String deployment) {
        createNamespace(namespace);
        createRole(namespace);
        apply(namespace, deployment);
        awaitOperator(namespace);
    }

    /** The pod that holds the Lease, once it is ready. */
    Pod awaitOperator(String namespace) {
        return eventually("the operator")
                .ignoreExceptions()
                .until(
                        () -> {
                            String holder = client().leases()
                                    .inNamespace(namespace)
                                    .withName("etcd-operator")
                                    .require()
                                    .getSpec()
                                    .getHolderIdentity();
                            return client().pods()
                                    .inNamespace(namespace)
                                    .withName(holder)
                                    .require();
                        },
                        pod -> Http.succeeds("http://" + pod.getStatus().getPodIP() + ":8080/readyz"));
    }

    List<Pod> pods(String namespace, Map<String, String> labels) {
        return client().pods().inNamespace(namespace).withLabels(labels).list().getItems();
    }

    /** The reasons and messages of the events about an object, as {@code reason: message}, oldest first. */
    List<String> events(String namespace, String name) {
        return client().v1().events().inNamespace(namespace).list().getItems().stream()
                .filter(event -> name.equals(event.getInvolvedObject().getName()))
                .sorted(Comparator.comparingLong(
                        event -> Long.parseLong(event.getMetadata().getResourceVersion())))
                .map(event -> event.getReason() + ": " + event.getMessage())
                .toList();
    }

    /** A handle on an EtcdCluster, which need not exist yet. */
    ManagedCluster cluster(String namespace, String name) {
        return new ManagedCluster(this, namespace, name);
    }
}
