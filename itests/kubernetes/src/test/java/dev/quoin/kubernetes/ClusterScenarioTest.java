package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.itests.support.Http;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The life of a cluster under the distribution's Deployment and role, in a namespace that enforces "restricted". */
@Tag("long")
final class ClusterScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "databases";
    private static final String QUOIN = "repository: registry.example/quoin\nversion: 3.5.0\n";
    private static final String CLAIMS = """
            pod:
              persistentVolumeClaimSpec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    private ManagedCluster cluster;

    @BeforeAll
    static void installOperator() throws IOException {
        KUBERNETES.installOperator(NAMESPACE);
    }

    @BeforeEach
    void nameCluster(TestInfo test) {
        String firstWord = test.getTestMethod().orElseThrow().getName().replaceFirst("[A-Z].*", "");
        cluster = KUBERNETES.cluster(NAMESPACE, firstWord);
    }

    @AfterEach
    void deleteCluster() throws IOException {
        Node.overrideNames(List.of());
        cluster.delete();
    }

    @Test
    void scalesUpAndDownUnderAWriterWhileTheOperatorIsKilled() throws IOException {
        cluster.create(QUOIN + "size: 3");
        cluster.awaitSteady(3);
        try (Writer writer = new Writer(cluster)) {
            KUBERNETES.kubectl("scale", "-n", NAMESPACE, "etcd", cluster.name(), "--replicas=5");
            eventually("a fourth pod").until(() -> cluster.pods().size() > 3);
            Node.signal(KUBERNETES.awaitOperator(NAMESPACE), "KILL");
            cluster.awaitSteady(5);
            writer.assertNothingLost();
            awaitBudget("3 2");

            cluster.patch("{\"size\":3}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
            awaitBudget("2 1");
        }
    }

    /** Takes the pods that must be available, and the disruptions that the controller manager allows. */
    private void awaitBudget(String expected) {
        String fields = "-o=jsonpath={.spec.minAvailable} {.status.disruptionsAllowed}";
        eventually("the disruption budget")
                .untilAsserted(
                        () -> assertThat(KUBERNETES.kubectl("get", "pdb", "-n", NAMESPACE, cluster.name(), fields))
                                .isEqualTo(expected));
    }

    @Test
    void replacesADeletedLeaderAndAFirstMemberThatLostItsData() throws Exception {
        cluster.create(QUOIN + "size: 3\nunhealthyTimeoutInSecond: 45");
        cluster.awaitSteady(3);
        try (Writer writer = new Writer(cluster)) {
            Pod seed = cluster.pods().stream()
                    .filter(pod -> pod.getMetadata()
                            .getAnnotations()
                            .containsKey("etcd.database.coreos.com/initial-cluster-state"))
                    .findFirst()
                    .orElseThrow();
            Node.signal(seed, "STOP");
            Kubernetes.delete(Node.emptyDir(seed, "etcd-data").resolve("data"));
            Node.signal(seed, "KILL");
            awaitReplaced(seed.getMetadata().getName());

            String leader = cluster.status().leader();
            KUBERNETES.kubectl("delete", "pod", "-n", NAMESPACE, leader);
            awaitReplaced(leader);
            writer.assertNothingLost();
        }
    }

    private void awaitReplaced(String member) {
        eventually("the removal")
                .until(() -> !names(cluster.pods()).contains(member)
                        && !cluster.status().members().ready().contains(member));
        cluster.awaitSteady(3);
        assertThat(cluster.events())
                .contains("Replacing Dead Member: The dead member " + member + " is being replaced");
    }

    @Test
    void restartsAllMembersOnTheirVolumes() throws IOException {
        cluster.create(QUOIN + "size: 3\n" + CLAIMS);
        cluster.awaitSteady(3);
        List<String> members = names(cluster.pods());
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"paused\":true}");
            eventually("the pause").until(() -> cluster.status().controlPaused());
            cluster.pods().forEach(pod -> Node.signal(pod, "KILL"));
            KUBERNETES.kubectl("delete", "pods", "-n", NAMESPACE, "-l", "etcd_cluster=" + cluster.name());
            eventually("the loss").until(() -> cluster.status().readyMembers() == 0);
            assertThat(cluster.pods()).isEmpty();

            cluster.patch("{\"paused\":false}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(names(cluster.pods())).isEqualTo(members).isEqualTo(names(cluster.claims()));
    }

    @Test
    void migratesFromEtcdToQuoinAndBackUnderAWriter() throws IOException {
        assumeTrue(Node.hasEtcd("3.5.0"), "run itests/compat/peers/build");
        cluster.create("repository: registry.example/etcd\nversion: 3.4.23\nsize: 3\n" + CLAIMS);
        cluster.awaitSteady(3);
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"repository\":\"registry.example/quoin\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
            assertThat(images()).containsOnly("registry.example/quoin:v3.4.23");

            cluster.patch("{\"repository\":\"registry.example/etcd\",\"version\":\"3.5.0\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
            assertThat(images()).containsOnly("registry.example/etcd:v3.5.0");
        }
        eventually("the old claims' deletion")
                .untilAsserted(() -> assertThat(names(cluster.claims())).isEqualTo(names(cluster.pods())));
    }

    private List<String> images() {
        return cluster.pods().stream()
                .map(pod -> pod.getSpec().getContainers().get(0).getImage())
                .toList();
    }

    @Test
    void upgradesUnderAWriterAfterAWrongImage() throws IOException {
        cluster.create(QUOIN + "size: 3");
        cluster.awaitSteady(3);
        List<String> old = names(cluster.pods());
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"repository\":\"localhost/misspelled\"}");
            cluster.awaitReason("ImagePullBackOff");
            assertThat(names(cluster.pods())).containsAll(old);

            cluster.patch("{\"repository\":\"registry.example/quoin\",\"version\":\"3.6.0\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(cluster.status().currentVersion()).isEqualTo("3.6.0");
        assertThat(old)
                .allSatisfy(member -> assertThat(cluster.events())
                        .contains("Member Upgraded: Member " + member + " upgraded from 3.5.0 to 3.6.0"));
        try (EtcdConnection etcd = cluster.connect()) {
            assertThat(etcd.client()
                            .call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                            .join()
                            .getVersion())
                    .startsWith("3.6.");
        }
    }

    @Test
    void securesPeersWithEitherReverseNameFirstAndDefragments() throws IOException {
        KUBERNETES.createTlsSecrets(NAMESPACE, cluster.name());
        cluster.create(QUOIN + """
                size: 3
                TLS:
                  static:
                    member: {peerSecret: peer, serverSecret: server}
                    operatorSecret: etcd-client
                """);
        cluster.awaitSteady(3);
        String member = cluster.pods().get(0).getStatus().getPodIP();
        assertThat(Http.succeeds("http://" + member + ":2379/version")).isFalse();
        assertThat(cluster.status().tls()).isEqualTo("peer,client");
        try (Writer writer = new Writer(cluster)) {
            for (boolean serviceFirst : List.of(true, false)) {
                orderReverseNames(serviceFirst);
                restartContainers();
                writer.assertNothingLost();
            }
            cluster.patch("{\"defragmentation\":{\"intervalInSecond\":20}}");
            List<String> expected = names(cluster.pods()).stream()
                    .map(name -> "Member Defragmented: Member " + name + " defragmented")
                    .toList();
            eventually("defragmentation")
                    .untilAsserted(() -> assertThat(cluster.events()).containsAll(expected));
            writer.assertNothingLost();
        }
    }

    /** A ready pod has a name in each of the two Services, and only one of them is in the peer certificate. */
    private void orderReverseNames(boolean serviceFirst) throws IOException {
        List<String> lines = new ArrayList<>();
        String domain = "." + NAMESPACE + ".svc.cluster.local";
        for (Pod pod : cluster.pods()) {
            String address = pod.getStatus().getPodIP();
            String own = pod.getMetadata().getName() + "." + cluster.name() + domain;
            String service = address.replace('.', '-') + "." + cluster.name() + "-client" + domain;
            lines.add(String.join(" ", address, serviceFirst ? service : own, serviceFirst ? own : service));
        }
        Node.overrideNames(lines);
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            eventually("the names")
                    .untilAsserted(
                            () -> assertThat(Node.reverseNames(words[0])).containsSubsequence(words[1], words[2]));
        }
    }

    /** Kills all members at once. Their pods keep their addresses. */
    private void restartContainers() {
        List<Pod> before = cluster.pods();
        before.forEach(pod -> Node.signal(pod, "KILL"));
        for (Pod pod : before) {
            eventually("the restart").until(() -> {
                ContainerStatus now = cluster.pod(pod.getMetadata().getName())
                        .getStatus()
                        .getContainerStatuses()
                        .get(0);
                return now.getReady()
                        && now.getRestartCount()
                                > pod.getStatus().getContainerStatuses().get(0).getRestartCount();
            });
        }
        cluster.awaitSteady(before.size());
        assertThat(names(cluster.pods())).isEqualTo(names(before));
    }

    @Test
    void waitsForALateMemberAfterALongOutageAndKeepsItsClaimForItsSuccessor() throws IOException {
        Duration timeout = Duration.ofSeconds(40);
        cluster.create(QUOIN + "size: 3\nunhealthyTimeoutInSecond: " + timeout.toSeconds() + "\n" + CLAIMS);
        cluster.awaitSteady(3);
        List<Pod> pods = cluster.pods();
        String late = pods.get(0).getMetadata().getName();
        try (Writer writer = new Writer(cluster)) {
            pods.forEach(pod -> Node.signal(pod, "STOP"));
            cluster.awaitReason("waiting for a quorum");
            eventually("an outage beyond the timeout")
                    .during(timeout)
                    .until(() -> cluster.endpoints().isEmpty());
            Instant returned = Instant.now();
            pods.subList(1, 3).forEach(pod -> Node.signal(pod, "CONT"));

            eventually("the removal")
                    .until(() -> cluster.events()
                            .contains("Replacing Dead Member: The dead member " + late + " is being replaced"));
            assertThat(Instant.now()).isAfter(returned.plus(timeout));
            eventually("the claim's deletion")
                    .until(() -> cluster.claims().stream()
                            .noneMatch(claim ->
                                    claim.getMetadata().getName().equals(late) && !claim.isMarkedForDeletion()));
            assertThat(cluster.events())
                    .filteredOn(event -> event.startsWith("Member Promoted"))
                    .hasSize(3);
            cluster.awaitSteady(3);
            writer.assertNothingLost();
        }
    }

    @Test
    void drainsWithoutFlagsAndWithAReadOnlyRoot() throws IOException {
        cluster.create(QUOIN + "size: 3\n" + CLAIMS + "  securityContext: {runAsUser: 7}\n"
                + "  containerSecurityContext: {readOnlyRootFilesystem: true}");
        cluster.awaitSteady(3);
        awaitBudget("2 1");
        List<String> members = names(cluster.pods());
        assertThat(KUBERNETES.kubectl("drain", "node1", "--dry-run=server"))
                .contains("etcd-operator-", "node1 drained");
        try (Writer writer = new Writer(cluster)) {
            try {
                KUBERNETES.kubectl("drain", "node1", "--pod-selector=etcd_node=" + members.get(0));
                cluster.awaitReason("unschedulable");
                awaitBudget("2 0");
            } finally {
                KUBERNETES.kubectl("uncordon", "node1");
            }
            cluster.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(names(cluster.pods())).isEqualTo(members);
    }

    @Test
    void logsInToAClusterWithAuthentication() {
        cluster.create(QUOIN + "size: 1");
        cluster.awaitSteady(1);
        cluster.etcdctl("user", "add", "root:hunter2");
        cluster.etcdctl("auth", "enable");
        cluster.patch("{\"size\":3}");
        cluster.awaitReason("set spec.clientAuthSecret");

        KUBERNETES.kubectl(
                "create",
                "secret",
                "generic",
                "root",
                "-n",
                NAMESPACE,
                "--from-literal=username=root",
                "--from-literal=password=hunter2");
        cluster.patch("{\"clientAuthSecret\":\"root\"}");
        cluster.awaitSteady(3);
        cluster.patch("{\"size\":2}");
        cluster.awaitSteady(2);
    }

    @Test
    void namesWhatTheApiServerRefuses() {
        cluster.create(QUOIN + "size: 1\npod: {tolerations: [{key: a, operator: Sometimes}]}");
        eventually("the event")
                .untilAsserted(() -> assertThat(cluster.events())
                        .singleElement()
                        .asString()
                        .startsWith("Invalid Spec: spec.pod: ")
                        .contains("tolerations[0].operator"));
        assertThat(cluster.status().phase()).isEqualTo("Failed");

        cluster.patch("{\"pod\":{\"tolerations\":null,\"affinity\":{\"nodeAffinity\":[1]}}}");
        eventually("the reason")
                .untilAsserted(
                        () -> assertThat(cluster.status().reason()).startsWith("spec.pod.affinity.nodeAffinity: "));

        cluster.patch("{\"pod\":null}");
        cluster.awaitSteady(1);
    }
}
