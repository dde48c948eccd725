package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.api.release.Releases;
import dev.quoin.itests.support.Http;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The recipes of kubeadm.md. The real kubeadm writes the certificates and the static pod, and the node's kubelet runs it. */
@Tag("long")
final class KubeadmScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final Path DIRECTORY = Path.of("/etc/kubernetes");
    private static final Path PATCH = DIRECTORY.resolve("patches/etcd.yaml");
    private static final String METRICS = "http://127.0.0.1:2381/metrics";

    /** The variables that kubespray sets by default, with this node's address and files. */
    private static final String KUBESPRAY = """
            ETCD_NAME=etcd1 ETCD_DATA_DIR=/var/lib/etcd ETCD_PROXY=off ETCD_METRICS=basic ETCD_LOG_LEVEL=info
            ETCD_LISTEN_CLIENT_URLS=https://10.244.0.1:2379,https://127.0.0.1:2379 ETCD_LISTEN_PEER_URLS=https://10.244.0.1:2380
            ETCD_ADVERTISE_CLIENT_URLS=https://10.244.0.1:2379 ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.244.0.1:2380
            ETCD_INITIAL_CLUSTER=etcd1=https://10.244.0.1:2380 ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd
            ETCD_ELECTION_TIMEOUT=5000 ETCD_HEARTBEAT_INTERVAL=250 ETCD_AUTO_COMPACTION_RETENTION=8 ETCD_SNAPSHOT_COUNT=100000
            ETCD_QUOTA_BACKEND_BYTES=2147483648 ETCD_MAX_REQUEST_BYTES=1572864 ETCD_MAX_SNAPSHOTS=5 ETCD_MAX_WALS=5
            ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s
            ETCD_CLIENT_CERT_AUTH=true ETCD_TRUSTED_CA_FILE=/etc/kubernetes/pki/etcd/ca.crt
            ETCD_CERT_FILE=/etc/kubernetes/pki/etcd/peer.crt ETCD_KEY_FILE=/etc/kubernetes/pki/etcd/peer.key
            ETCD_PEER_CLIENT_CERT_AUTH=True ETCD_PEER_TRUSTED_CA_FILE=/etc/kubernetes/pki/etcd/ca.crt
            ETCD_PEER_CERT_FILE=/etc/kubernetes/pki/etcd/peer.crt ETCD_PEER_KEY_FILE=/etc/kubernetes/pki/etcd/peer.key
            """;

    private String patch;
    private String configuration;
    private String override;

    @BeforeEach
    void readTheManualAndIssueCertificates() throws IOException {
        List<String> blocks = Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(Path.of("../../distribution/docs/kubeadm.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        patch = blocks.get(0);
        // Without a version kubeadm would look the newest one up.
        configuration = blocks.get(1)
                .replace("10.0.0.1", Node.ADDRESS)
                .replace("\netcd:", "\nkubernetesVersion: " + shell("kubeadm version -o short") + "etcd:");
        override = blocks.get(2);
        Files.createDirectories(PATCH.getParent());
        kubeadm("init phase certs all", configuration);
        shell("ctr -n k8s.io images tag --force registry.example/quoin:v3.6.0" + " registry.example/quoin/etcd:"
                + Releases.V3_6 + "-quoin.1 registry.example/quoin/etcd:3.7.0-quoin.1");
    }

    @AfterEach
    void reset() throws IOException {
        stopPod();
        shell("rm -rf /var/lib/etcd patches");
    }

    @Test
    void aNewMemberNeedsThePatchAndPassesKubeadmsProbes() throws IOException {
        kubeadm("init phase etcd local", configuration);
        eventually("the refusal of the image's user")
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(KUBERNETES.log(pod(), "etcd")).contains("permission denied"));
        stopPod();

        Files.writeString(PATCH, patch);
        startPod(configuration, Releases.V3_6 + "-quoin.1");
        assertThat(etcdctl("put greeting hello")).contains("OK");
        assertThat(KUBERNETES.log(pod(), "etcd")).doesNotContainIgnoringCase("ignor");
        assertThat(shell("kubectl exec -n kube-system etcd-node1 -- ls /etc/kubernetes/pki/etcd")
                        .lines())
                .containsExactly("ca.crt", "peer.crt", "peer.key", "server.crt", "server.key");
        assertOnlyMembersReachThePeerPort();
        eventually("a liveness probe")
                .untilAsserted(() -> assertThat(Http.get(METRICS))
                        .containsPattern("etcd_server_healthchecks_total\\{(?=.*success).*livez.*} [1-9]"));

        kubeadm("certs renew etcd-server", configuration);
        assertThat(shell(
                        "openssl s_client -cert pki/etcd/peer.crt -key pki/etcd/peer.key -connect 127.0.0.1:2379 || :"))
                .contains(Files.readString(DIRECTORY.resolve("pki/etcd/server.crt")));
        assertThat(container().getRestartCount()).isZero();

        Node.signal(pod(), "KILL");
        eventually("the restart")
                .until(() -> container().getRestartCount() == 1 && container().getReady());
        assertThat(etcdctl("get greeting")).contains("hello");
    }

    @Test
    void replacesEtcdAndGoesBack() throws IOException {
        assumeTrue(Node.hasEtcd("3.7.0"), "etcd 3.7 is not built");
        String etcd = configuration.replaceFirst(
                "(?s)\netcd:.*", "\netcd: {local: {imageRepository: registry.example, imageTag: v3.7.0}}");
        startPod(etcd, "v3.7.0");
        etcdctl("put first from-etcd");

        Files.writeString(PATCH, patch);
        startPod(configuration.replace(Releases.V3_6, "3.7.0").replace("\"3.6\"", "\"3.7\""), "3.7.0-quoin.1");
        assertThat(Http.get(METRICS)).contains("\nquoin_server_ready 1");
        assertThat(etcdctl("get first")).contains("from-etcd");
        etcdctl("put second from-quoin");

        stopPod();
        Files.delete(PATCH);
        KUBERNETES.run(Programs.quoin("etcdutl"), "write-back", "--data-dir=/var/lib/etcd", "--target-version=3.7");
        startPod(etcd, "v3.7.0");
        assertThat(etcdctl("get --prefix ''")).contains("from-etcd", "from-quoin");
    }

    @Test
    void aMemberWithKubespraysVariablesPassesItsChecksAndBackups() throws IOException {
        Map<String, String> variables = new HashMap<>();
        // The common name of kubeadm's peer certificate is the bare name of the node.
        Pattern.compile("((?:ETCD|QUOIN)_\\w+)=(\\S+)")
                .matcher(KUBESPRAY + override.replace("etcd-member-", ""))
                .results()
                .forEach(variable -> variables.put(variable.group(1), variable.group(2)));
        Process member = Programs.start("kubespray", List.of(Programs.quoin("etcd")), variables);
        try {
            eventually("the member")
                    .failFast("the member has exited", () -> !member.isAlive())
                    .until(() -> curl("etcd/peer", "2379/health").contains("\"health\":\"true\""));
            assertThat(etcdctl("endpoint --cluster status")).contains(Releases.V3_6);
            assertThat(etcdctl("endpoint --cluster health")).contains("is healthy");
            assertOnlyMembersReachThePeerPort();
            // kubespray takes both backups before each restart, the first one only below etcd 3.6.
            shell("ETCDCTL_API=2 etcdctl backup --data-dir /var/lib/etcd --backup-dir backup");
            assertThat(etcdctl("snapshot save backup/snapshot.db")).contains("Snapshot saved");
        } finally {
            member.destroyForcibly().onExit().join();
        }
    }

    private static void assertOnlyMembersReachThePeerPort() {
        assertThat(curl("etcd/peer", "2380/members")).contains("peerURLs");
        assertThat(curl("apiserver-etcd-client", "2380/members")).startsWith("curl: (");
    }

    private static void startPod(String settings, String tag) throws IOException {
        kubeadm("init phase etcd local", settings);
        eventually("the static pod").ignoreExceptions().until(() -> {
            Pod pod = pod();
            return pod.getSpec().getContainers().get(0).getImage().endsWith(":" + tag)
                    && pod.getStatus().getContainerStatuses().get(0).getReady();
        });
        assertThat(container().getRestartCount()).isZero();
    }

    private static void stopPod() throws IOException {
        Files.deleteIfExists(DIRECTORY.resolve("manifests/etcd.yaml"));
        eventually("the end of the static pod").until(() -> pod() == null && !Http.succeeds(METRICS));
    }

    private static Pod pod() {
        return KUBERNETES
                .client()
                .pods()
                .inNamespace("kube-system")
                .withName("etcd-node1")
                .get();
    }

    private static ContainerStatus container() {
        return pod().getStatus().getContainerStatuses().get(0);
    }

    private static void kubeadm(String command, String settings) throws IOException {
        Files.writeString(DIRECTORY.resolve("kubeadm.yaml"), settings);
        shell("kubeadm " + command + " --config=kubeadm.yaml");
    }

    private static String etcdctl(String command) {
        return shell("etcdctl --endpoints=https://127.0.0.1:2379 --cacert=pki/etcd/ca.crt --dial-timeout=30s"
                + " --command-timeout=30s --cert=pki/apiserver-etcd-client.crt --key=pki/apiserver-etcd-client.key "
                + command);
    }

    private static String curl(String identity, String portAndPath) {
        return shell("curl -sS --cacert pki/etcd/ca.crt --cert pki/" + identity + ".crt --key pki/" + identity
                + ".key https://" + Node.ADDRESS + ":" + portAndPath + " || :");
    }

    private static String shell(String script) {
        return KUBERNETES.run("sh", "-ec", "cd " + DIRECTORY + "\n" + script);
    }
}
