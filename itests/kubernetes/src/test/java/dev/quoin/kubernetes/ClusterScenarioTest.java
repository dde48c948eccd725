package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The repairs of one cluster of three members, under the distribution's Deployment and role. */
@Tag("long")
// The first test needs the first member, and the last one turns authentication on.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClusterScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "databases";
    private static final Duration UNHEALTHY = Duration.ofSeconds(10);
    private static final ManagedCluster CLUSTER = KUBERNETES.cluster(NAMESPACE, "db");

    @BeforeAll
    static void createCluster() throws IOException {
        KUBERNETES.installOperator(NAMESPACE);
        CLUSTER.create("""
                repository: registry.example/quoin
                version: 3.5.0
                size: 3
                pod:
                  persistentVolumeClaimSpec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                  resources: {limits: {memory: 512Mi}}
                  securityContext: {runAsUser: 7}
                  containerSecurityContext: {readOnlyRootFilesystem: true}
                """);
        CLUSTER.awaitSteady(3);
    }

    @Test
    @Order(1)
    void aFirstMemberThatHasLostItsDataIsReplacedAndFoundsNoCluster() throws IOException {
        Pod seed = CLUSTER.pods().stream()
                .filter(pod -> pod.getMetadata()
                        .getAnnotations()
                        .containsKey("etcd.database.coreos.com/initial-cluster-state"))
                .findFirst()
                .orElseThrow();
        String name = seed.getMetadata().getName();
        try (Writer writer = new Writer(CLUSTER)) {
            Node.signal(seed, "STOP");
            Kubernetes.delete(KUBERNETES.volume(NAMESPACE, name).resolve("data"));
            Node.signal(seed, "KILL");
            eventually("a start without data that fails").until(() -> restarts(CLUSTER.pod(name)) > restarts(seed) + 1);
            shortenTimeout();
            awaitReplaced(name);
            writer.assertNothingLost();
        }
    }

    @Test
    @Order(2)
    void drainsWithoutFlagsAndWithAReadOnlyRoot() throws IOException {
        awaitBudget("2 1");
        List<String> members = names(CLUSTER.pods());
        assertThat(KUBERNETES.kubectl("drain", "node1", "--dry-run=server"))
                .contains("etcd-operator-", "node1 drained");
        try (Writer writer = new Writer(CLUSTER)) {
            try {
                KUBERNETES.kubectl("drain", "node1", "--pod-selector=etcd_node=" + members.get(0));
                CLUSTER.awaitReason("unschedulable");
                awaitBudget("2 0");
            } finally {
                KUBERNETES.kubectl("uncordon", "node1");
            }
            CLUSTER.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(names(CLUSTER.pods())).isEqualTo(members);
    }

    @Test
    @Order(3)
    void allMembersRestartOnTheirClaimsOnceASpecThatKeepsThemPendingOrKillsThemIsCorrected() throws IOException {
        List<String> members = names(CLUSTER.pods());
        try (Writer writer = new Writer(CLUSTER)) {
            CLUSTER.patch("{\"paused\":true,\"pod\":{\"nodeSelector\":{\"disk\":\"none\"}}}");
            eventually("the pause").until(() -> CLUSTER.status().controlPaused());
            CLUSTER.pods().forEach(pod -> Node.signal(pod, "KILL"));
            KUBERNETES.kubectl("delete", "pods", "-n", NAMESPACE, "-l", "etcd_cluster=" + CLUSTER.name());
            eventually("the loss").until(() -> CLUSTER.status().readyMembers() == 0);
            assertThat(CLUSTER.pods()).isEmpty();

            CLUSTER.patch("{\"paused\":false}");
            CLUSTER.awaitReason("node affinity/selector");

            CLUSTER.patch("{\"pod\":{\"nodeSelector\":null,\"resources\":{\"limits\":{\"memory\":\"24Mi\"}}}}");
            eventually("three members that were killed")
                    .until(() -> CLUSTER.pods().stream()
                                    .filter(pod -> restarts(pod) > 0)
                                    .count()
                            == 3);
            CLUSTER.awaitReason("OOMKilled");

            shortenTimeout();
            CLUSTER.patch("{\"pod\":{\"resources\":{\"limits\":{\"memory\":\"512Mi\"}}}}");
            CLUSTER.awaitSteady(3);
            resetTimeouts();
            writer.assertNothingLost();
        }
        assertThat(names(CLUSTER.pods())).isEqualTo(members).isEqualTo(names(CLUSTER.claims()));
    }

    @Test
    @Order(4)
    void aMemberThatIsStartingIsKeptUntilTheStartupTimeout() {
        String slow = names(CLUSTER.pods()).get(0);
        KUBERNETES.kubectl("delete", "pod", "-n", NAMESPACE, slow);
        Node.stopAtStart(slow);
        CLUSTER.awaitReason(slow + " to start");
        shortenTimeout();
        eventually("twice the unhealthy timeout")
                .during(UNHEALTHY.multipliedBy(2))
                .until(() -> String.valueOf(CLUSTER.status().reason()).contains(slow + " to start"));

        CLUSTER.patch("{\"startupTimeoutInSecond\":1}");
        awaitReplaced(slow);
    }

    @Test
    @Order(5)
    void scalesDownAndWithALoginUpAgainWhileTheOperatorIsKilled() throws IOException {
        try (Writer writer = new Writer(CLUSTER)) {
            KUBERNETES.kubectl("scale", "-n", NAMESPACE, "etcd", CLUSTER.name(), "--replicas=2");
            CLUSTER.awaitSteady(2);
            writer.assertNothingLost();
            awaitBudget("2 0");
        }
        CLUSTER.etcdctl("user", "add", "root:hunter2");
        CLUSTER.etcdctl("auth", "enable");
        CLUSTER.patch("{\"size\":3}");
        CLUSTER.awaitReason("set spec.clientAuthSecret");

        KUBERNETES.kubectl(
                "create",
                "secret",
                "generic",
                "root",
                "-n",
                NAMESPACE,
                "--from-literal=username=root",
                "--from-literal=password=hunter2");
        CLUSTER.patch("{\"clientAuthSecret\":\"root\"}");
        eventually("a third pod").until(() -> CLUSTER.pods().size() == 3);
        Node.signal(KUBERNETES.awaitOperator(NAMESPACE), "KILL");
        CLUSTER.awaitSteady(3);
        awaitBudget("2 1");
    }

    private static void shortenTimeout() {
        CLUSTER.patch("{\"unhealthyTimeoutInSecond\":" + UNHEALTHY.toSeconds() + "}");
    }

    private static void resetTimeouts() {
        CLUSTER.patch("{\"unhealthyTimeoutInSecond\":null,\"startupTimeoutInSecond\":null}");
    }

    /** The successor gets the default timeouts. */
    private static void awaitReplaced(String member) {
        CLUSTER.awaitRemoval(member);
        resetTimeouts();
        CLUSTER.awaitSteady(3);
        assertThat(names(CLUSTER.pods())).doesNotContain(member);
    }

    /** Takes the pods that must be available, and the disruptions that the controller manager allows. */
    private static void awaitBudget(String expected) {
        String fields = "-o=jsonpath={.spec.minAvailable} {.status.disruptionsAllowed}";
        eventually("the disruption budget")
                .untilAsserted(
                        () -> assertThat(KUBERNETES.kubectl("get", "pdb", "-n", NAMESPACE, CLUSTER.name(), fields))
                                .isEqualTo(expected));
    }

    private static int restarts(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .mapToInt(it -> it.getRestartCount())
                .sum();
    }
}
