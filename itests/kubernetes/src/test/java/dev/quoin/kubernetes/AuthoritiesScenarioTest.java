package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The example for cert-manager, whose part openssl plays. The cluster then gets separate CA bundles, backups and a restore. */
@Tag("long")
final class AuthoritiesScenarioTest extends OperatorFixture {
    private static final ManagedCluster CLUSTER = KUBERNETES.cluster("etcd", "secure");

    @Test
    void aClientStaysOffThePeerPortAndAMemberHasOnlyItsOwnKeys() throws IOException {
        Files.createDirectory(Node.file("authorities"));
        applyExample();
        assertSeparated();

        // These Secrets also have the authorities' private keys.
        CLUSTER.patch("{\"TLS\":{\"static\":{\"peerCASecret\":\"secure-peer-ca\",\"clientCASecret\":\"secure-ca\"}}}");
        CLUSTER.awaitReady();
        shell(
                "kubectl patch -n etcd secret secure-peer secure-server secure-operator -p '{\"data\":{\"ca.crt\":null}}'");
        String backup = "etcdEndpoints: ['https://secure-client.etcd.svc:2379'], clientTLSSecret: secure-operator,"
                + " clientCASecret: secure-ca, storageType: Volume";
        run("EtcdBackup", "single", backup, "volume: {path: single}");
        run("EtcdBackup", "secure", backup, "volume: {path: secure}, backupPolicy: {continuous: true}");
        run(
                "EtcdRestore",
                "secure",
                "etcdCluster: {name: secure}, time: latest",
                "backupStorageType: Volume, volume: {path: secure}");
        CLUSTER.awaitSteady(1);
        assertSeparated();
        assertAlertsHaveTheirMetrics();
    }

    private static void assertSeparated() {
        CLUSTER.awaitReady();
        assertThat(curl("secure-operator", "2379/health")).contains("\"health\":\"true\"");
        assertThat(curl("secure-peer", "2380/members")).contains("peerURLs");
        assertThat(curl("secure-operator", "2380/members")).startsWith("curl: (");
        assertThat(curl("secure-server", "2380/members")).startsWith("curl: (");
        assertThat(
                        shell(
                                "kubectl exec -n etcd service/secure-client -c etcd -- find /etc/etcdtls -type f -exec cat {} +"))
                .contains(shell("cat secure-peer.key"), shell("cat secure-server.key"))
                .doesNotContain(
                        shell("cat secure-operator.key"), shell("cat secure-ca.key"), shell("cat secure-peer-ca.key"));
    }

    private static void assertAlertsHaveTheirMetrics() throws IOException {
        String rules = Files.readString(Path.of(Programs.CHART, "monitoring/alerts.yaml"));
        String served = Http.get(
                "http://" + KUBERNETES.awaitOperator("etcd").getStatus().getPodIP() + ":8080/metrics");
        assertThat(Pattern.compile("etcd_operator_\\w+")
                        .matcher(rules)
                        .results()
                        .map(MatchResult::group))
                .isNotEmpty()
                .filteredOn(name -> !served.contains("\n" + name))
                .isEmpty();
        HelmScenarioTest.assertMonitoredMetricsExist(CLUSTER.pods().get(0));
    }

    private static void run(String kind, String name, String... spec) {
        create(kind, name, spec);
        kubectl("wait", "--for=condition=Ready", "--timeout=6m", kind + "/" + name);
    }

    /** With one small member, so that a second one fits the node during a rollout. */
    private static void applyExample() throws IOException {
        String example = Kubernetes.manifest("example-etcd-cluster-cert-manager.yaml")
                .replace("size: 3", "size: 1")
                .replace("2Gi", "512Mi");
        Map<String, String> issuers = new HashMap<>();
        for (JsonNode object : new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(example)
                .readAll()) {
            JsonNode spec = object.path("spec");
            switch (object.path("kind").asText()) {
                case "Issuer" ->
                    issuers.put(
                            object.at("/metadata/name").asText(),
                            spec.at("/ca/secretName").asText());
                case "Certificate" ->
                    issue(spec, issuers.get(spec.at("/issuerRef/name").asText()));
                default -> KUBERNETES.apply("etcd", object.toString());
            }
        }
    }

    /** Without an authority the certificate signs itself. */
    private static void issue(JsonNode spec, String authority) {
        String name = spec.path("secretName").asText();
        String options = authority.isEmpty() ? "" : "-CA $ca.crt -CAkey $ca.key -addext basicConstraints=CA:FALSE";
        // The peer port also checks a caller's address. With that of this test in each certificate, only the authority
        // decides.
        StringJoiner hosts = new StringJoiner(",", " -addext 'subjectAltName=", "'").add("IP:" + Node.ADDRESS);
        spec.path("dnsNames").forEach(host -> hosts.add("DNS:" + host.asText()));
        shell("""
                name=%s ca=%s
                openssl req -x509 -noenc -newkey rsa:2048 -subj /CN=$name -keyout $name.key -out $name.crt %s
                kubectl create secret generic $name -n etcd --from-file=tls.crt=$name.crt,tls.key=$name.key,ca.crt=$ca.crt
                """.formatted(name, authority.isEmpty() ? name : authority, options + hosts));
    }

    private static String curl(String identity, String portAndPath) {
        return shell("curl -sSk --cert " + identity + ".crt --key " + identity + ".key https://"
                + CLUSTER.pods().get(0).getStatus().getPodIP() + ":" + portAndPath + " || :");
    }

    private static String shell(String script) {
        return KUBERNETES.run(
                "sh", "-ec", "cd \"$0\"\n" + script, Node.file("authorities").toString());
    }
}
