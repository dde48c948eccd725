package dev.quoin.kubernetes;

import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Http;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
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
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The cluster on the {@link Node}, for the tests of one class: {@code @RegisterExtension static final Kubernetes}. What
 * they leave in it is deleted before a class with another instance begins.
 */
final class Kubernetes implements ExecutionCondition, BeforeAllCallback, AfterAllCallback {
    static final String IMAGE = "registry.example/quoin";

    private static Kubernetes lastUsed;

    private KubernetesClient client;
    private boolean empty;

    /** Waits as long as several JVMs may need to start on a loaded machine. */
    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(6))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1));
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Node.obstacle().ifPresent(why -> System.err.println(context.getDisplayName() + " is skipped: " + why));
        return Node.obstacle()
                .map(ConditionEvaluationResult::disabled)
                .orElseGet(() -> ConditionEvaluationResult.enabled("there is a node"));
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Node.start();
        empty = !equals(lastUsed);
        if (empty && lastUsed != null) {
            deleteEverything();
        }
        lastUsed = this;
        Config config = Config.fromKubeconfig(Files.readString(Node.file("admin.conf")));
        config.setRequestTimeout(60_000);
        client = new KubernetesClientBuilder().withConfig(config).build();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (client == null) {
            return;
        }
        client.close();
        Files.writeString(
                Programs.log(context.getDisplayName() + "-events"),
                kubectl("get", "events", "--all-namespaces", "--sort-by=.metadata.resourceVersion"));
        run("cp", "-rL", "/var/log/pods", Programs.log("pods").getParent().toString());
    }

    private void deleteEverything() {
        run("sh", "-ec", """
                kubectl get namespaces -o name | grep -vE '/(default|kube-.*)$' | xargs -r kubectl delete --timeout=6m
                kubectl delete customresourcedefinitions --all
                kubectl delete clusterrole,clusterrolebinding etcd-operator --ignore-not-found
                kubectl uncordon node1""");
    }

    /** False if the previous class has used this instance too, and so has left its operator. */
    boolean isEmpty() {
        return empty;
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
        return client;
    }

    String kubectl(String... arguments) {
        return Programs.output(Programs.command(List.of("kubectl"), arguments), variables(), "");
    }

    String apply(String namespace, String yaml) {
        return Programs.output(List.of("kubectl", "apply", "-n", namespace, "-f", "-"), variables(), yaml);
    }

    /** Runs a program that must succeed, with the administrator's kubeconfig. */
    String run(String... command) {
        return Programs.output(List.of(command), variables(), "");
    }

    private static Map<String, String> variables() {
        return Map.of(
                "KUBECONFIG",
                Node.file("admin.conf").toString(),
                "KUBECACHEDIR",
                Node.file("cache").toString());
    }

    String log(Pod pod, String container) {
        return kubectl(
                "logs",
                "-n",
                pod.getMetadata().getNamespace(),
                pod.getMetadata().getName(),
                "-c",
                container);
    }

    /** It enforces the Pod Security level "restricted". */
    void createNamespace(String name) {
        createNamespace(name, "restricted");
    }

    void createNamespace(String name, String level) {
        kubectl("create", "namespace", name);
        kubectl("label", "namespace", name, "pod-security.kubernetes.io/enforce=" + level);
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
        createNamespace(namespace);
        createRole(namespace);
        apply(namespace, manifest("deployment.yaml"));
        awaitOperator(namespace);
    }

    void installChart(String namespace, String... options) {
        List<String> helm = List.of(
                "helm",
                "install",
                "etcd-operator",
                Programs.CHART,
                "--namespace=" + namespace,
                "--set=image.repository=" + IMAGE,
                "--set-string=extraEnv[0].name=AWS_EC2_METADATA_DISABLED,extraEnv[0].value=true");
        Programs.output(Programs.command(helm, options), variables(), "");
    }

    /** One of the distribution's manifests, with the name of the image put in. */
    static String manifest(String file) throws IOException {
        return Files.readString(Programs.MANIFESTS.resolve(file))
                .replaceAll("(image|repository): quoin", "$1: " + IMAGE);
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

    /** The directory of a bound claim's volume. */
    Path volume(String namespace, String claim) {
        String name = kubectl("get", "-n", namespace, "pvc", claim, "-o=jsonpath={.spec.volumeName}");
        return Path.of(kubectl("get", "pv", name, "-o=jsonpath={.spec.local.path}"));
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
