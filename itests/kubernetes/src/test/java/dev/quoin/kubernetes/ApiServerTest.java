package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code bin/etcd-operator} with the distribution's CRDs and role against a real API server, whose namespace enforces the Pod Security
 * level "restricted". The first test needs the API server without a StorageClass, and the second one creates it.
 */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ApiServerTest {
    private static final String NAMESPACE = "etcd";
    private static final String STORAGE = """
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata: {name: disk, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
            provisioner: example.com/disk
            ---
            apiVersion: v1
            kind: LimitRange
            metadata: {name: claims}
            spec: {limits: [{type: PersistentVolumeClaim, max: {storage: %s}}]}
            """;
    private static final String CLAIM = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: probe}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}
            """;

    @TempDir
    private static Path directory;

    @AutoClose
    private static Server store;

    @AutoClose
    private static ApiServer api;

    @AutoClose
    private static KubernetesClient client;

    @AutoClose
    private static Program operator;

    @BeforeAll
    static void install() throws IOException {
        store = SystemEtcd.start(directory.resolve("store"), "--unsafe-no-fsync");
        api = new ApiServer(directory, store.endpoint());
        api.awaitReady();
        api.apply("""
                apiVersion: v1
                kind: List
                items:
                - {apiVersion: v1, kind: Namespace, metadata: {name: etcd, labels: {pod-security.kubernetes.io/enforce: restricted}}}
                - {apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}
                - {apiVersion: v1, kind: ServiceAccount, metadata: {name: etcd-operator}}
                """);
        api.kubectl("apply", "-f", Programs.MANIFESTS.resolve("crds").toString());
        String script = Programs.MANIFESTS.resolve("rbac/create_role.sh").toString();
        api.run(List.of("bash", script, "--namespace=" + NAMESPACE, "--service-account=etcd-operator"), "");
        operator = startOperator(api.kubeconfig(
                "operator", api.kubectl("create", "token", "etcd-operator").strip()));
        Config config = Config.fromKubeconfig(Files.readString(api.kubeconfig()));
        config.setRequestTimeout(60_000);
        client = new KubernetesClientBuilder().withConfig(config).build();
    }

    private static Program startOperator(Path kubeconfig) throws IOException {
        Files.createFile(hosts());
        List<String> command = List.of(
                Programs.quoin("etcd-operator"),
                "-listen-addr=127.0.0.1:" + Ports.free(),
                "-restore-listen-addr=127.0.0.1:" + Ports.free(),
                "-backup-dir=" + directory.resolve("backups"));
        Map<String, String> variables = Map.of(
                "KUBECONFIG",
                kubeconfig.toString(),
                "MY_POD_NAMESPACE",
                NAMESPACE,
                "MY_POD_NAME",
                "operator",
                "JAVA_TOOL_OPTIONS",
                javaOptions());
        return Program.start(Programs.builder(command, variables), directory.resolve("operator.log"));
    }

    @AfterAll
    static void theRoleHasAllowedEveryRequest() {
        if (operator != null) {
            assertThat(operator.wholeLog()).doesNotContain("system:serviceaccount:");
        }
    }

    @Test
    @Order(1)
    void etcdStartsWithoutAStorageClassAndItsPeerPortIsClosed() throws IOException {
        create("coreos", "version: 3.4.23");
        LocalMember member = firstMember("coreos");
        assertThat(member.pod().getSpec().getVolumes().getFirst().getEmptyDir()).isNotNull();

        try (Program etcd = start(member, SystemEtcd.SERVER.toString())) {
            awaitReady(member, etcd);
            assertPeerPortIsClosed(member);
        }
    }

    @Test
    @Order(2)
    void aCustomDistributionWaitsForItsClaimAndItsPeerPortIsClosed() throws IOException {
        api.apply(STORAGE.formatted("10Gi"));
        operator.await("the class", () -> tryClaim("1Gi").contains("storageClassName: disk"));
        operator.await("the limit", () -> tryClaim("13Gi").contains("forbidden"));
        create("custom", "image: 'registry.example/store:7'");
        operator.await(
                "a decision",
                () -> !reason("custom").isEmpty() || !pods("custom").isEmpty());
        assertThat(pods("custom")).isEmpty();
        assertThat(reason("custom")).contains("spec.pod.persistentVolumeClaimSpec", "is 10Gi, but request is 13Gi");

        api.apply(STORAGE.formatted("20Gi"));
        LocalMember member = firstMember("custom");
        assertThat(member.pod().getSpec().getVolumes().getFirst().getPersistentVolumeClaim())
                .isNotNull();

        try (Program quoin = start(member, Programs.quoin("etcd"))) {
            awaitReady(member, quoin);
            assertPeerPortIsClosed(member);
            // Not asked of etcd, which would look the caller's address up in the machine's DNS.
            assertThat(member.askPeerPort(
                                    "https",
                                    "--cert",
                                    member.peerFile("peer.crt"),
                                    "--key",
                                    member.peerFile("peer.key"))
                            .output())
                    .contains("peerURLs");
        }
    }

    private static void create(String name, String image) {
        api.apply("""
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: EtcdCluster
                metadata: {name: %s}
                spec: {size: 1, %s}
                """.formatted(name, image));
    }

    private static String tryClaim(String size) {
        return api.tryKubectl(CLAIM.formatted(size), "create", "--dry-run=server", "-o", "yaml", "-f", "-")
                .output();
    }

    private static String reason(String cluster) {
        return api.kubectl("get", "etcd", cluster, "-o", "jsonpath={.status.reason}");
    }

    private static List<Pod> pods(String cluster) {
        return client.pods()
                .inNamespace(NAMESPACE)
                .withLabel("etcd_cluster", cluster)
                .list()
                .getItems();
    }

    /** The ports of a member are fixed, so it gets an address of its own. */
    private static LocalMember firstMember(String cluster) {
        operator.await("the first pod", () -> !pods(cluster).isEmpty());
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String address = "127.30." + random.nextInt(256) + "." + random.nextInt(1, 255);
        return new LocalMember(pods(cluster).getFirst(), address, directory.resolve(cluster));
    }

    /** The test calls from 127.0.0.1, and so counts as one of the headless Service's pods. */
    private static Program start(LocalMember member, String program) throws IOException {
        Files.write(hosts(), List.of(member.address() + " " + member.host(), "127.0.0.1 caller " + member.service()));
        assertThat(member.pod().getSpec().getContainers().getFirst().getCommand())
                .contains("--peer-client-cert-auth=true");
        Secret secret = client.secrets()
                .inNamespace(NAMESPACE)
                .withName(member.pod().getSpec().getSubdomain() + "-peer-certificate")
                .require();
        return member.start(program, secret, Map.of("JAVA_TOOL_OPTIONS", javaOptions()));
    }

    /** Reports the pod as a kubelet would, and waits until the operator has found the member in it. */
    private static void awaitReady(LocalMember member, Program process) {
        process.await("the member's probe", () -> Http.succeeds("http://" + member.address() + ":2381/health"));
        api.kubectl("patch", "pod", member.pod().getMetadata().getName(), "--subresource=status", "-p", """
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}""");
        String cluster = member.pod().getSpec().getSubdomain();
        String ready = "jsonpath={.status.conditions[?(@.type=='Ready')].status} {.status.tls}";
        operator.await(
                "the condition Ready",
                () -> api.kubectl("get", "etcd", cluster, "-o", ready).equals("True peer"));
    }

    /** The second request trusts the member's certificate, and fails for lack of its own. */
    private static void assertPeerPortIsClosed(LocalMember member) {
        assertThat(member.askPeerPort("http").output()).doesNotContain("peerURLs");
        assertThat(member.askPeerPort("https", "--verbose").output())
                .contains("SSL certificate verify ok", "curl: (")
                .doesNotContain("peerURLs");
    }

    private static Path hosts() {
        return directory.resolve("hosts");
    }

    private static String javaOptions() {
        return "-Djdk.net.hosts.file=" + hosts() + " -Dsun.net.inetaddr.negative.ttl=0";
    }
}
