package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A kube-apiserver with RBAC on loopback, without controllers or nodes. {@code KUBE_APISERVER} and {@code KUBECTL} name programs that are not on the path. */
final class ApiServer implements AutoCloseable {
    private static final String SERVER = System.getenv().getOrDefault("KUBE_APISERVER", "kube-apiserver");
    private static final String KUBECTL = System.getenv().getOrDefault("KUBECTL", "kubectl");

    private final Path directory;
    private final int port = Ports.free();
    private final Path administrator;
    private final Program server;

    /** Starts it on a store, and fails if its programs are missing. */
    ApiServer(Path directory, String store) throws IOException {
        assertThat(List.of(SERVER, KUBECTL))
                .as("itests/verify --ci installs these from conda-forge; or set KUBE_APISERVER and KUBECTL")
                .allMatch(Programs::installed, "installed");
        this.directory = directory;
        String token = UUID.randomUUID().toString();
        administrator = kubeconfig("administrator", token);
        Path tokens = Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n");
        Path key = directory.resolve("accounts.key");
        Program.output("openssl", "genrsa", "-out", key, "2048");
        List<String> command = List.of(
                SERVER,
                "--etcd-servers=" + store,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--cert-dir=" + directory,
                "--authorization-mode=RBAC",
                "--token-auth-file=" + tokens,
                "--service-cluster-ip-range=127.96.0.0/16",
                "--service-account-issuer=https://issuer.example",
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key);
        server = Program.start(Programs.builder(command, Map.of()), directory.resolve("kube-apiserver.log"));
    }

    void awaitReady() {
        server.await(
                "the API server", () -> tryKubectl("", "get", "--raw=/readyz").code() == 0);
    }

    Path kubeconfig(String user, String token) throws IOException {
        return Files.writeString(
                directory.resolve(user + ".conf"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: etcd}}]
                current-context: test
                """.formatted(port, directory.resolve("apiserver.crt"), token));
    }

    /** The administrator's. Its namespace is {@code etcd}. */
    Path kubeconfig() {
        return administrator;
    }

    String kubectl(String... arguments) {
        return run(Programs.command(List.of(KUBECTL), arguments), "");
    }

    Programs.Result tryKubectl(String input, String... arguments) {
        return Programs.run(Programs.command(List.of(KUBECTL), arguments), variables(), input);
    }

    void apply(String yaml) {
        run(List.of(KUBECTL, "apply", "-f", "-"), yaml);
    }

    /** Runs a program that must succeed, as the administrator. */
    String run(List<String> command, String input) {
        return Programs.output(command, variables(), input);
    }

    private Map<String, String> variables() {
        return Map.of(
                "KUBECTL",
                KUBECTL,
                "KUBECONFIG",
                administrator.toString(),
                "KUBECACHEDIR",
                directory.resolve("cache").toString());
    }

    @Override
    public void close() {
        server.close();
    }
}
