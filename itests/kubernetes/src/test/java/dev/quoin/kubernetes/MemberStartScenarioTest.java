package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members on claims that start slowly, or cannot start. */
@Tag("long")
final class MemberStartScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "starts";
    private static final Duration UNHEALTHY = Duration.ofSeconds(15);
    private static final ManagedCluster CLUSTER = KUBERNETES.cluster(NAMESPACE, "db");

    @BeforeAll
    static void createCluster() throws IOException {
        KUBERNETES.installOperator(NAMESPACE);
        CLUSTER.create("""
                repository: registry.example/quoin
                version: 3.5.0
                size: 3
                unhealthyTimeoutInSecond: %d
                pod:
                  persistentVolumeClaimSpec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """.formatted(UNHEALTHY.toSeconds()));
        CLUSTER.awaitSteady(3);
    }

    @AfterAll
    static void deleteCluster() {
        CLUSTER.delete();
    }

    @Test
    void aCorrectedSpecReachesMembersThatStayPendingOrAreKilledForMemory() throws IOException {
        List<String> members = names(CLUSTER.pods());
        try (Writer writer = new Writer(CLUSTER)) {
            CLUSTER.patch("{\"paused\":true,\"pod\":{\"nodeSelector\":{\"disk\":\"none\"}}}");
            eventually("the pause").until(() -> CLUSTER.status().controlPaused());
            KUBERNETES.kubectl("delete", "pods", "-n", NAMESPACE, "-l", "etcd_cluster=" + CLUSTER.name());
            CLUSTER.patch("{\"paused\":false}");
            CLUSTER.awaitReason("node affinity/selector");

            CLUSTER.patch("{\"pod\":{\"nodeSelector\":null,\"resources\":{\"limits\":{\"memory\":\"24Mi\"}}}}");
            eventually("three members that were killed")
                    .until(() -> containers().stream()
                                    .filter(it -> it.getRestartCount() > 0)
                                    .count()
                            == 3);
            CLUSTER.awaitReason("OOMKilled");

            CLUSTER.patch("{\"pod\":{\"resources\":null}}");
            CLUSTER.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(names(CLUSTER.pods())).isEqualTo(members);
    }

    @Test
    void aMemberThatIsStartingIsKeptUntilTheStartupTimeout() {
        String slow = names(CLUSTER.pods()).get(0);
        restartAndStop(slow);
        CLUSTER.awaitReason(slow + " to start");
        eventually("twice the unhealthy timeout")
                .during(UNHEALTHY.multipliedBy(2))
                .until(() -> String.valueOf(CLUSTER.status().reason()).contains(slow + " to start"));

        CLUSTER.patch("{\"startupTimeoutInSecond\":1}");
        eventually("the removal")
                .until(() -> CLUSTER.events()
                        .contains("Replacing Dead Member: The dead member " + slow + " is being replaced"));
        CLUSTER.patch("{\"startupTimeoutInSecond\":null}");
        CLUSTER.awaitSteady(3);
    }

    /** The kubelet reports a container seconds before its JVM serves. */
    private static void restartAndStop(String member) {
        KUBERNETES.kubectl("delete", "pod", "-n", NAMESPACE, member);
        eventually("the new container")
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> container(member).getState().getRunning() != null);
        Node.signal(CLUSTER.pod(member), "STOP");
        assertThat(container(member).getReady()).isFalse();
    }

    private static ContainerStatus container(String member) {
        return CLUSTER.pod(member).getStatus().getContainerStatuses().get(0);
    }

    private static List<ContainerStatus> containers() {
        return CLUSTER.pods().stream()
                .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                .toList();
    }
}
