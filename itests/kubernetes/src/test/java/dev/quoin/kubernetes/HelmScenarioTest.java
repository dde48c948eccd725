package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The chart, installed by the real helm, with a standby replica. */
@Tag("long")
final class HelmScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "charted";

    @Test
    void aStandbyTakesOverFromAFrozenLeaderAndTheDataOutlivesTheChartAndItsCrds() throws IOException {
        KUBERNETES.createNamespace(NAMESPACE);
        KUBERNETES.installChart(
                NAMESPACE, "--set=replicas=2,monitoring.dashboard=true,securityContext.readOnlyRootFilesystem=true");
        KUBERNETES.kubectl("rollout", "status", "deployment/etcd-operator", "-n", NAMESPACE, "--timeout=6m");
        Pod first = KUBERNETES.awaitOperator(NAMESPACE);

        assertThat(KUBERNETES.log(first, "etcd-operator")).doesNotContain("\"level\":\"warn\"");
        Node.signal(first, "STOP");
        String example = Kubernetes.manifest("example-etcd-cluster.yaml");
        KUBERNETES.apply(NAMESPACE, example.replace("size: 3", "size: 1"));
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "example");
        cluster.awaitSteady(1);
        assertThat(KUBERNETES.awaitOperator(NAMESPACE).getMetadata().getName())
                .isNotEqualTo(first.getMetadata().getName());

        Node.signal(first, "KILL");

        KUBERNETES.run("helm", "uninstall", "etcd-operator", "-n", NAMESPACE);
        eventually("the operator's end")
                .until(() -> KUBERNETES
                        .pods(NAMESPACE, Map.of("app", "etcd-operator"))
                        .isEmpty());
        assertThat(cluster.endpoints()).hasSize(1);
        assertMonitoredMetricsExist(cluster.pods().get(0));

        assertAnOlderChartLeavesTheCrdsAsTheyAre();
        KUBERNETES.kubectl("delete", "crd", "etcdclusters.etcd.database.coreos.com");
        eventually("the end of the pods").until(() -> cluster.pods().isEmpty());
        assertThat(cluster.claims()).singleElement().matches(claim -> !claim.isMarkedForDeletion());
        assertThat(KUBERNETES.kubectl("get", "secrets", "-n", NAMESPACE)).contains("example-peer-certificate");
    }

    private static void assertAnOlderChartLeavesTheCrdsAsTheyAre() throws IOException {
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

    /** A member that is alone has no metrics of peers, one without TLS none of certificates, and the feature oidc is not among the default ones. */
    static void assertMonitoredMetricsExist(Pod member) throws IOException {
        String served = Http.get("http://" + member.getStatus().getPodIP() + ":2381/metrics");
        String used = Files.readString(Path.of(Programs.CHART, "monitoring/alerts.yaml"))
                + Files.readString(Path.of(Programs.CHART, "monitoring/dashboard.json"));
        String names =
                "\\b(quoin(?!_archiver|_oidc|_certificate)|etcd_(server|disk|mvcc|debugging)|grpc|jvm|process)_\\w+";
        assertThat(Pattern.compile(names).matcher(used).results().map(MatchResult::group))
                .isNotEmpty()
                .filteredOn(name -> !served.contains("\n" + name))
                .isEmpty();
    }
}
