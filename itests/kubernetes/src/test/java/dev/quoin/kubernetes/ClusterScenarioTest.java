package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The life of a cluster under the distribution's Deployment and role. */
final class ClusterScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "databases";
    private static final String QUOIN = "repository: quoin\nversion: 3.5.33\n";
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
    void deleteCluster() {
        cluster.delete();
    }

    @Test
    void scalesUpAndDownUnderAWriterWhileTheOperatorIsKilled() throws IOException {
        cluster.create(QUOIN + "size: 3");
        cluster.awaitSteady(3);
        try (Writer writer = new Writer(cluster)) {
            KUBERNETES.kubectl("scale", "-n", NAMESPACE, "etcd", cluster.name(), "--replicas=5");
            eventually("a fourth pod").until(() -> cluster.pods().size() > 3);
            KUBERNETES.worker(KUBERNETES.awaitOperator(NAMESPACE)).kill();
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
                    .filter(pod -> pod.getSpec().getReadinessGates().isEmpty())
                    .findFirst()
                    .orElseThrow();
            PodWorker worker = KUBERNETES.worker(seed);
            worker.hold(true);
            worker.kill();
            Kubernetes.delete(worker.volume("etcd-data").resolve("data"));
            worker.hold(false);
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
            cluster.pods().forEach(pod -> KUBERNETES.worker(pod).hold(true));
            cluster.pods().forEach(pod -> KUBERNETES.worker(pod).kill());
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
        cluster.create("repository: registry.example/etcd\nversion: 3.4.23\nsize: 3\n" + CLAIMS);
        cluster.awaitSteady(3);
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"repository\":\"registry.example/quoin\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
            assertThat(images()).containsOnly("registry.example/quoin:v3.4.23");

            cluster.patch("{\"repository\":\"registry.example/etcd\",\"version\":\"3.5.33\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
            assertThat(images()).containsOnly("registry.example/etcd:v3.5.33");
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
            cluster.patch("{\"repository\":\"misspelled\"}");
            eventually("the reason")
                    .until(() -> String.valueOf(cluster.status().reason()).contains("ImagePullBackOff"));
            assertThat(names(cluster.pods())).containsAll(old);

            cluster.patch("{\"repository\":\"quoin\",\"version\":\"3.6.14\"}");
            cluster.awaitSteady(3);
            writer.assertNothingLost();
        }
        assertThat(cluster.status().currentVersion()).isEqualTo("3.6.14");
        assertThat(old)
                .allSatisfy(member -> assertThat(cluster.events())
                        .contains("Member Upgraded: Member " + member + " upgraded from 3.5.33 to 3.6.14"));
        try (EtcdConnection etcd = cluster.connect()) {
            assertThat(etcd.client()
                            .call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                            .join()
                            .getVersion())
                    .startsWith("3.6.");
        }
    }

    @Test
    void securesPeersAndClientsAndDefragments() throws IOException {
        Path directory = Files.createDirectories(KUBERNETES.directory().resolve("tls"));
        openssl(directory, "ca");
        for (String kind : List.of("peer", "server", "etcd-client")) {
            createSecret(directory, kind);
        }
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
            cluster.patch("{\"defragmentation\":{\"intervalInSecond\":20}}");
            List<String> expected = names(cluster.pods()).stream()
                    .map(name -> "Member Defragmented: Member " + name + " defragmented")
                    .toList();
            eventually("defragmentation")
                    .untilAsserted(() -> assertThat(cluster.events()).containsAll(expected));
            writer.assertNothingLost();
        }
    }

    /** All connections of the stand-in's pods come from 127.0.0.1, which peers look for in the certificate. */
    private void createSecret(Path directory, String kind) {
        String ca = directory.resolve("ca").toString();
        String names = "subjectAltName=IP:127.0.0.1,DNS:*." + cluster.name() + "." + NAMESPACE + ".svc";
        String leaf = "basicConstraints=CA:FALSE";
        openssl(directory, kind, "-CA", ca + ".crt", "-CAkey", ca + ".key", "-addext", names, "-addext", leaf);
        String files = directory.resolve(kind).toString();
        KUBERNETES.kubectl(
                "create",
                "secret",
                "generic",
                kind,
                "--namespace=" + NAMESPACE,
                "--from-file=" + files + ".crt," + files + ".key",
                "--from-file=" + kind + "-ca.crt=" + ca + ".crt");
    }

    private static void openssl(Path directory, String name, String... options) {
        String files = directory.resolve(name).toString();
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-noenc", "-newkey", "rsa:2048"));
        command.addAll(List.of("-subj", "/CN=" + name, "-keyout", files + ".key", "-out", files + ".crt"));
        command.addAll(List.of(options));
        Programs.output(command, Map.of(), "");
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
