package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The chart and manifests that name only a size or an image, for a user who has read nothing. */
@Tag("long")
// One of the later tests deletes the CRD.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DefaultsScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "defaults";
    private static final String MANIFEST = """
            apiVersion: etcd.database.coreos.com/v1beta2
            kind: EtcdCluster
            metadata: {name: db}
            spec: {size: 3}
            """;
    private static final String REQUEST = """
            apiVersion: v1
            kind: Pod
            metadata: {name: %s}
            spec:
              restartPolicy: Never
              securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
              containers:
              - name: curl
                image: registry.example/curl:1
                command: [/bin/curl, --insecure, --silent, --show-error, --max-time, '60', %s]
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                volumeMounts: [{name: tls, mountPath: /tls}]
              volumes: [{name: tls, secret: {secretName: issued, optional: true}}]
            """;

    private final ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "db");

    @BeforeAll
    static void installChart() {
        KUBERNETES.createNamespace(NAMESPACE);
        KUBERNETES.installChart(NAMESPACE);
    }

    @Test
    void keysOutliveThePodsAndTheResourceAndNoOtherPodUsesThePeerPort() throws IOException {
        KUBERNETES.awaitOperator(NAMESPACE);
        KUBERNETES.apply(NAMESPACE, MANIFEST);
        cluster.awaitSteady(3);
        List<String> members = names(cluster.pods());
        try (var etcd = cluster.connect()) {
            etcd.client().put("fruit", "pear").join();
        }
        assertPeerPortIsClosed(cluster.pods().get(0));

        KUBERNETES.kubectl("delete", "pods", "-n", NAMESPACE, "-l", "etcd_cluster=db");
        assertHasItsData(members);

        cluster.deleteResource();
        assertThat(names(cluster.claims())).isEqualTo(members);
        KUBERNETES.apply(NAMESPACE, MANIFEST);
        assertHasItsData(members);

        KUBERNETES.kubectl("delete", "crd", "etcdclusters.etcd.database.coreos.com");
        eventually("the end of the pods").until(() -> cluster.pods().isEmpty());
        assertThat(cluster.claims()).hasSize(3).noneMatch(claim -> claim.isMarkedForDeletion());
        assertThat(KUBERNETES.kubectl("get", "secrets", "-n", NAMESPACE)).contains("db-peer-ca-key");
    }

    /** Members of both images check each other's addresses against the operator's certificate. */
    @Test
    @Order(1)
    void aClusterThatNamesItsImageMigratesBehindAClosedPeerPort() throws IOException {
        KUBERNETES.awaitOperator(NAMESPACE);
        ManagedCluster named = KUBERNETES.cluster(NAMESPACE, "named");
        KUBERNETES.apply(NAMESPACE, """
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: EtcdCluster
                metadata: {name: named}
                spec: {size: 1, repository: registry.example/etcd, version: 3.4.23}
                """);
        named.awaitSteady(1);
        try (var etcd = named.connect()) {
            etcd.client().put("fruit", "pear").join();
        }
        assertRefusesStrangers("etcd", named.pods().getFirst());

        for (String repository : List.of(Kubernetes.IMAGE, "registry.example/etcd")) {
            named.patch("{\"repository\":\"" + repository + "\"}");
            named.awaitSteady(1);
            Pod member = named.pods().getFirst();
            assertThat(member.getSpec().getContainers().getFirst().getImage()).startsWith(repository);
            assertRefusesStrangers(member.getMetadata().getName(), member);
            assertHasItsKey(named);
        }
        named.delete();
    }

    @Test
    void anOlderChartLeavesTheCrdsAsTheyAre() throws IOException {
        Path older = Node.file("older-chart");
        KUBERNETES.run("cp", "-rL", Programs.CHART, older.toString());
        Path backups = older.resolve("definitions/etcdbackups.yaml");
        Files.writeString(backups, Files.readString(backups).replace(" held:", " anOlderField:"));

        KUBERNETES.run(
                "helm", "install", "older", older.toString(), "-n", "second", "--create-namespace", "--set=replicas=0");
        KUBERNETES.run("helm", "upgrade", "older", older.toString(), "-n", "second", "--reuse-values");
        KUBERNETES.run("helm", "rollback", "older", "-n", "second");
        KUBERNETES.run("helm", "uninstall", "older", "-n", "second");

        assertThat(KUBERNETES.kubectl("get", "crd", "etcdbackups.etcd.database.coreos.com", "-o", "json"))
                .contains("\"held\":");
    }

    private void assertHasItsData(List<String> members) throws IOException {
        cluster.awaitSteady(3);
        assertThat(names(cluster.pods())).isEqualTo(members);
        assertHasItsKey(cluster);
    }

    private static void assertHasItsKey(ManagedCluster cluster) throws IOException {
        try (var etcd = cluster.connect()) {
            assertThat(etcd.client()
                            .get("fruit")
                            .join()
                            .orElseThrow()
                            .getValue()
                            .toStringUtf8())
                    .isEqualTo("pear");
        }
    }

    private static void assertRefusesStrangers(String caller, Pod member) {
        String members = "://" + member.getStatus().getPodIP() + ":2380/members";
        assertThat(curl(caller + "-plain", "http" + members)).doesNotContain("peerURLs");
        assertThat(curl(caller + "-anonymous", "https" + members))
                .contains("curl: (")
                .doesNotContain("peerURLs");
    }

    /** The last request shows that the others lacked only a certificate from the operator's Secret. */
    private static void assertPeerPortIsClosed(Pod member) {
        String members = "://" + member.getStatus().getPodIP() + ":2380/members";
        assertRefusesStrangers("stranger", member);

        KUBERNETES.run("sh", "-ec", """
                mkdir "$0"; cd "$0"
                kubectl get secret db-peer-ca-key -n $1 -o 'jsonpath={.data.peer-ca-key\\.pem}' | base64 -d >file
                "$2" peer-ca issue file --host=peer --out=issued
                kubectl create secret generic issued -n $1 --from-file=issued""", Node.file("peer").toString(), NAMESPACE, Programs.quoin("quoin"));
        assertThat(curl("peer", "--cert, /tls/peer.crt, --key, /tls/peer.key, https" + members))
                .contains("peerURLs");
    }

    /** Returns what curl prints in a pod of its own. */
    private static String curl(String pod, String arguments) {
        KUBERNETES.apply(NAMESPACE, REQUEST.formatted(pod, arguments));
        eventually("the end of pod " + pod)
                .until(() -> KUBERNETES
                        .kubectl("get", "pod", pod, "-n", NAMESPACE, "-o", "jsonpath={.status.phase}")
                        .matches("Succeeded|Failed"));
        String output = KUBERNETES.kubectl("logs", "-n", NAMESPACE, pod);
        System.out.println(pod + ": " + output);
        return output;
    }
}
