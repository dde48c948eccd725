package dev.quoin.compat.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real kube-apiserver stores in Quoin, and {@code etcdhelper dump} is compared with {@code kubectl get}. It is also an
 * issuer for the bundle {@code oidc}. The environment variables {@code KUBE_APISERVER} and {@code KUBECTL} name the programs if they are not on the path.
 */
@Tag("long")
class KubernetesTest {
    private static final String OBJECTS = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, annotations: {note: "<a> & b"}}
            spec:
              replicas: 0
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  securityContext: {runAsUser: 0, supplementalGroups: [0, 7]}
                  volumes: [{name: config, configMap: {name: web, optional: false}}]
                  containers:
                  - name: web
                    image: web
                    resources: {limits: {cpu: 500m, memory: 1Gi}}
                    livenessProbe: {httpGet: {port: 8080}}
                    readinessProbe: {tcpSocket: {port: http}}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: web}
            stringData: {text: value, empty: ""}
            ---
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: nightly}
            spec:
              schedule: "0 0 * * *"
              jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}}}
            ---
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata: {name: web}
            spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
            """;

    @TempDir
    private Path directory;

    private final int port = Ports.free();

    @Test
    void everyStoredObjectIsWhatTheApiServerShowsAndItsTokensLogIn() throws Exception {
        try (Server quoin = Server.start(Server.Kind.QUOIN, directory.resolve("data"))) {
            Process apiServer = startApiServer(quoin.endpoint());
            try {
                awaitReady(apiServer);
                kubectl(
                        "create",
                        "-f",
                        Files.writeString(directory.resolve("objects.yaml"), OBJECTS)
                                .toString());
                String dump = output(
                        List.of(Distribution.program("etcdhelper").toString(), "-endpoint", quoin.endpoint(), "dump"));
                compare(JsonParser.parseString(dump).getAsJsonArray(), served());
                serviceAccountsLogInWithTheirTokens(apiServer);
            } finally {
                apiServer.destroyForcibly().waitFor();
            }
        }
    }

    /** It ends the API server. */
    private void serviceAccountsLogInWithTheirTokens(Process apiServer) throws Exception {
        kubectl("create", "serviceaccount", "member");
        kubectl("create", "serviceaccount", "web");
        String own = kubectl("create", "token", "member");
        String web = kubectl("create", "token", "web", "--audience=etcd").strip();
        String forKubernetes = kubectl("create", "token", "web").strip();
        try (Server member = trustingApiServer(Files.writeString(directory.resolve("member.token"), own))) {
            member.awaitLine("fetched the keys of an OIDC issuer");
            // Tokens are verified without the issuer.
            apiServer.destroyForcibly().waitFor();
            assertThat(member.print("--user=web:" + web, "put", "/web/k", "v")).isEqualTo("OK\n");
            assertThat(member.tryPrint("--user=web:" + web, "get", "/other")).contains("permission denied");
            assertThat(member.tryPrint("--user=web:" + forKubernetes, "get", "/web/k"))
                    .contains("authentication failed");
        }
    }

    /** A member with the users and the flag of {@code oidc.md}. */
    private Server trustingApiServer(Path tokenFile) throws IOException {
        Server member = Server.of(Server.Kind.QUOIN, directory.resolve("member"))
                .variable("QUOIN_FEATURES", "quoin,oidc")
                .flags("--oidc-issuers=url=https://127.0.0.1:%d,audience=etcd,ca-file=%s,token-file=%s"
                        .formatted(port, directory.resolve("apiserver.crt"), tokenFile))
                .start();
        try {
            member.print("user", "add", "root:r");
            member.print("user", "add", "system:serviceaccount:default:web", "--no-password");
            member.print("role", "add", "web");
            member.print("role", "grant-permission", "web", "readwrite", "/web/", "--prefix");
            member.print("user", "grant-role", "system:serviceaccount:default:web", "web");
            member.print("auth", "enable");
            return member;
        } catch (IOException | RuntimeException | AssertionError e) {
            member.close();
            throw e;
        }
    }

    private void awaitReady(Process apiServer) throws IOException {
        await().atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(IOException.class)
                .until(() ->
                        !apiServer.isAlive() || kubectl("get", "--raw=/readyz").equals("ok"));
        assertThat(apiServer.isAlive())
                .as(Files.readString(directory.resolve("api.log")))
                .isTrue();
    }

    private static void compare(JsonArray dump, Map<String, JsonObject> served) {
        List<String> compared = new ArrayList<>();
        for (JsonElement element : dump) {
            JsonObject stored = JsonParser.parseString(
                            element.getAsJsonObject().get("value").getAsString())
                    .getAsJsonObject();
            JsonObject expected = served.remove(identity(stored));
            // Some records are the server's own; a lease may have been renewed since the dump.
            if (expected != null
                    && expected.getAsJsonObject("metadata")
                                    .remove("resourceVersion")
                                    .getAsLong()
                            == element.getAsJsonObject().get("mod_revision").getAsLong()) {
                assertThat(stored).isEqualTo(expected);
                compared.add(stored.get("kind").getAsString());
            }
        }
        assertThat(compared)
                .hasSizeGreaterThan(150)
                .contains("Deployment", "Secret", "CronJob", "Ingress", "FlowSchema");
        assertThat(served.values())
                .allMatch(missing -> missing.get("kind").getAsString().equals("Event"));
    }

    private Map<String, JsonObject> served() throws IOException, InterruptedException {
        String resources =
                kubectl("api-resources", "--verbs=watch", "-o", "name").strip().replace('\n', ',');
        String list = kubectl("get", resources, "--all-namespaces", "--show-managed-fields", "-o", "json");
        Map<String, JsonObject> served = new HashMap<>();
        for (JsonElement item : JsonParser.parseString(list).getAsJsonObject().getAsJsonArray("items")) {
            served.put(identity(item.getAsJsonObject()), item.getAsJsonObject());
        }
        return served;
    }

    private static String identity(JsonObject object) {
        return object.get("apiVersion") + " "
                + object.getAsJsonObject("metadata").get("uid");
    }

    private Process startApiServer(String endpoint) throws IOException, GeneralSecurityException {
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Path keyFile = Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(directory.resolve("kubeconfig"), "");
        return new ProcessBuilder(
                        System.getenv().getOrDefault("KUBE_APISERVER", "kube-apiserver"),
                        "--etcd-servers=" + endpoint,
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--cert-dir=" + directory,
                        "--endpoint-reconciler-type=none",
                        "--service-cluster-ip-range=127.96.0.0/16",
                        "--authorization-mode=RBAC",
                        "--token-auth-file="
                                + Files.writeString(directory.resolve("tokens"), "test,test,1,system:masters\n"),
                        "--service-account-issuer=https://127.0.0.1:" + port,
                        "--service-account-key-file=" + keyFile,
                        "--service-account-signing-key-file=" + keyFile)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("api.log").toFile())
                .start();
    }

    private String kubectl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                System.getenv().getOrDefault("KUBECTL", "kubectl"),
                "--kubeconfig=" + directory.resolve("kubeconfig"),
                "--cache-dir=" + directory.resolve("cache"),
                "--server=https://127.0.0.1:" + port,
                "--certificate-authority=" + directory.resolve("apiserver.crt"),
                "--token=test"));
        command.addAll(List.of(arguments));
        return output(command);
    }

    private String output(List<String> command) throws IOException, InterruptedException {
        Path errors = directory.resolve("errors");
        Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed: " + Files.readString(errors));
        }
        return output;
    }
}
