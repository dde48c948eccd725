package dev.quoin.kubernetes;

import static org.awaitility.Awaitility.await;

import dev.quoin.env.fixture.Ports;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A real kube-apiserver that stores in Quoin, and a real kube-controller-manager, on loopback. */
final class ControlPlane implements AutoCloseable {
    private static final String CONTROLLERS =
            "garbagecollector,serviceaccount,namespace,disruption,pvc-protection,deployment,replicaset";

    private final Path directory;
    private final int port = Ports.free();
    private final String token = UUID.randomUUID().toString();
    private final Deque<Process> processes = new ArrayDeque<>();
    private KubernetesClient client;

    ControlPlane(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException {
        Process apiServer = startApiServer(startStore());
        writeKubeconfig(directory.resolve("admin.conf"), token);
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(1))
                .failFast("the API server exited; see " + Programs.log("kube-apiserver"), () -> !apiServer.isAlive())
                .ignoreException(IllegalStateException.class)
                .until(() -> Files.exists(certificate())
                        && kubectl("", "get", "--raw=/readyz").equals("ok"));
        start(
                "kube-controller-manager",
                Programs.beside(Programs.API_SERVER, "kube-controller-manager"),
                "--kubeconfig=" + directory.resolve("admin.conf"),
                "--secure-port=0",
                "--leader-elect=false",
                "--controllers=" + CONTROLLERS,
                "--flex-volume-plugin-dir=" + directory.resolve("plugins"));
        client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withMasterUrl("https://127.0.0.1:" + port)
                        .withCaCertFile(certificate().toString())
                        .withOauthToken(token)
                        .withRequestTimeout(60_000)
                        .build())
                .build();
    }

    private String startStore() throws IOException {
        String clients = "http://127.0.0.1:" + Ports.free();
        String peers = "http://127.0.0.1:" + Ports.free();
        start(
                "store",
                Programs.quoin("etcd"),
                "--data-dir=" + directory.resolve("store"),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers);
        await().atMost(Duration.ofMinutes(3)).until(() -> Http.succeeds(clients + "/health"));
        return clients;
    }

    private Process startApiServer(String store) throws IOException {
        Path key = directory.resolve("accounts.key");
        Programs.output(List.of("openssl", "genrsa", "-out", key.toString(), "2048"), Map.of(), "");
        return start(
                "kube-apiserver",
                Programs.API_SERVER,
                "--etcd-servers=" + store,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=" + directory,
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=127.200.0.0/16",
                "--authorization-mode=RBAC",
                "--token-auth-file="
                        + Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n"),
                "--service-account-issuer=https://localhost",
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key);
    }

    private Process start(String log, String... command) throws IOException {
        Process process = Programs.start(log, List.of(command), Map.of());
        processes.push(process);
        return process;
    }

    private Path certificate() {
        return directory.resolve("apiserver.crt");
    }

    void writeKubeconfig(Path file, String bearer) throws IOException {
        Files.writeString(file, """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """.formatted(port, certificate(), bearer));
    }

    /** The first three bytes of loopback addresses that no other test run uses. */
    String subnet() {
        return "127." + port / 256 + "." + port % 256 + ".";
    }

    KubernetesClient client() {
        return client;
    }

    /** The variables with which kubectl, helm and scripts act as the administrator. */
    Map<String, String> variables() {
        return Map.of(
                "KUBECONFIG", directory.resolve("admin.conf").toString(),
                "KUBECACHEDIR", directory.resolve("cache").toString(),
                "KUBECTL", Programs.KUBECTL);
    }

    String kubectl(String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Programs.KUBECTL));
        command.addAll(List.of(arguments));
        return Programs.output(command, variables(), input);
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
