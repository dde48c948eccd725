package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Manifests that name only a size or an image, for a user who has read nothing. */
@Tag("long")
final class DefaultsScenarioTest extends OperatorFixture {
    private static final String MANIFEST = """
            apiVersion: etcd.database.coreos.com/v1beta2
            kind: EtcdCluster
            metadata: {name: db}
            spec: {size: 1}
            """;

    private final ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "db");

    @Test
    @Execution(CONCURRENT)
    void keysOutliveThePodsAndTheResourceAndNoStrangerUsesThePeerPort() throws IOException {
        KUBERNETES.apply(NAMESPACE, MANIFEST);
        cluster.awaitSteady(1);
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
    }

    /** Members of both images check each other's addresses against the operator's certificate. */
    @Test
    @Execution(CONCURRENT)
    void aClusterThatNamesItsImageMigratesBehindAClosedPeerPort() throws IOException {
        ManagedCluster named = KUBERNETES.cluster(NAMESPACE, "named");
        KUBERNETES.apply(NAMESPACE, """
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: EtcdCluster
                metadata: {name: named}
                spec: {size: 1, repository: registry.example/etcd, version: 3.4.23}
                """);
        named.awaitSteady(1);
        assertRefusesStrangers(named.pods().getFirst());

        try (Writer writer = new Writer(named)) {
            for (String repository : List.of(Kubernetes.IMAGE, "registry.example/etcd")) {
                named.patch("{\"repository\":\"" + repository + "\"}");
                named.awaitSteady(1);
                Pod member = named.pods().getFirst();
                assertThat(member.getSpec().getContainers().getFirst().getImage())
                        .isEqualTo(repository + ":v3.4.23");
                assertRefusesStrangers(member);
                writer.assertNothingLost();
            }
        }
        eventually("the old claims' deletion")
                .untilAsserted(() -> assertThat(names(named.claims())).isEqualTo(names(named.pods())));
        named.delete();
    }

    private void assertHasItsData(List<String> members) throws IOException {
        cluster.awaitSteady(1);
        assertThat(names(cluster.pods())).isEqualTo(members);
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

    private static void assertRefusesStrangers(Pod member) {
        String members = "://" + member.getStatus().getPodIP() + ":2380/members";
        assertThat(curl("http" + members)).doesNotContain("peerURLs");
        assertThat(curl("https" + members)).contains("curl: (").doesNotContain("peerURLs");
    }

    /** The last request shows that the others lacked only a certificate from the operator's Secret. */
    private static void assertPeerPortIsClosed(Pod member) {
        String members = "://" + member.getStatus().getPodIP() + ":2380/members";
        assertRefusesStrangers(member);

        KUBERNETES.run("sh", "-ec", """
                mkdir "$0"; cd "$0"
                kubectl get secret db-peer-ca-key -n $1 -o 'jsonpath={.data.peer-ca-key\\.pem}' | base64 -d >file
                "$2" peer-ca issue file --host=peer --out=issued""", Node.file("peer").toString(), NAMESPACE, Programs.quoin("quoin"));
        assertThat(curl(
                        "--cert",
                        Node.file("peer/issued/peer.crt").toString(),
                        "--key",
                        Node.file("peer/issued/peer.key").toString(),
                        "https" + members))
                .contains("peerURLs");
    }

    private static String curl(String... arguments) {
        List<String> curl = List.of("curl", "--insecure", "--silent", "--show-error", "--max-time", "60");
        return Programs.run(Programs.command(curl, arguments), Map.of(), "").output();
    }
}
