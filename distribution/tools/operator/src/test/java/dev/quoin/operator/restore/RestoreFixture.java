package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.operator.cluster.Labels;
import dev.quoin.operator.fixture.MockApiServer;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.ArchiveKeys;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.OperatorPod;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A cluster, a real etcd's snapshot and a restore of it. The test plays the cluster's reconciler, the kubelet and etcdutl. */
abstract class RestoreFixture {
    /** Shared by the subclasses, and left to end with the JVM. */
    static final MockApiServer API = new MockApiServer();

    static final List<String> OLD = List.of("c-old1", "c-old2");
    static final int PASSES_MAX = 10;

    @TempDir
    static Path shared;

    static byte[] snapshot;
    static ServerIdentity identity;

    @TempDir
    Path directory;

    final ByteArrayOutputStream log = new ByteArrayOutputStream();
    /** The revision of a restore at the fixture's time. A later one at the same time adds {@link RestartRevision#STEP}. */
    static final long RAISED = RestartRevision.alone(2, MockApiServer.START.toEpochMilli());

    Instant now = MockApiServer.START;
    RestoreReconciler operator;

    @BeforeAll
    static void takeSnapshot() throws IOException {
        SystemEtcd.assumeInstalled();
        try (Server etcd = SystemEtcd.start(shared.resolve("data"))) {
            etcd.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
            Etcdctl.print("--endpoints=" + etcd.endpoint(), "snapshot", "save", shared + "/db");
        }
        snapshot = Files.readAllBytes(shared.resolve("db"));
        identity = ServerIdentity.generate(InetAddress.getLoopbackAddress());
        // Keeps the file and the arguments that it was given.
        Files.writeString(shared.resolve("etcdutl"), """
                #!/bin/sh -e
                mkdir -p "${4#*=}/member"
                cp "$3" "${4#*=}/member/db"
                echo "$@"
                """);
        Files.setPosixFilePermissions(shared.resolve("etcdutl"), PosixFilePermissions.fromString("rwx------"));
    }

    @BeforeEach
    void createCluster() throws IOException {
        API.clear();
        API.apply("Pod", "operator", """
                spec:
                  containers:
                  - {name: sidecar, image: other}
                  - {name: operator, image: 'quoin:v1', command: [etcd-operator]}
                """);
        API.apply("EtcdCluster", "c", """
                spec:
                  size: 2
                  version: 3.4.23
                  pod: {persistentVolumeClaimSpec: {resources: {requests: {storage: 1Gi}}}}
                status: {bootstrapped: true}
                """);
        for (String member : OLD) {
            String metadata = "metadata: {labels: {app: etcd, etcd_cluster: c}, ownerReferences: [{name: c}]}";
            API.apply("Pod", member, metadata);
            API.apply("PersistentVolumeClaim", member, metadata);
        }
        Files.write(Files.createDirectories(directory.resolve(NAMESPACE)).resolve("db"), snapshot);
        createRestore("r");
        restartOperator();
    }

    @AfterEach
    void stopOperator() throws IOException {
        operator.close();
    }

    void assertRestored(String name) {
        assertThat(status(name).path("succeeded").asBoolean())
                .as(status(name).toString())
                .isTrue();
        assertThat(status(name).path("conditions").findValuesAsText("status")).containsExactly("True", "False");
        assertThat(API.names("pods")).containsExactly(seed(name), "operator");
        assertThat(directory.resolve(seed(name) + "/data/member/db")).hasBinaryContent(snapshot);
        assertThat(directory.resolve(seed(name) + "/restore.db")).doesNotExist();
        assertThat(API.names("persistentvolumeclaims")).containsExactlyInAnyOrder("c-old1", "c-old2", seed(name));
        for (String claim : OLD) {
            JsonNode metadata = API.get("persistentvolumeclaims/" + claim).path("metadata");
            assertThat(metadata.path("labels").toString()).isEqualTo("{\"" + Labels.RETAINED_FROM + "\":\"c\"}");
            assertThat(metadata.has("ownerReferences")).isFalse();
        }
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isEmpty();
        assertThat(API.names("secrets")).isEmpty();
    }

    static void assertFailedWithoutChange(String name, String reason) {
        assertThat(status(name).path("reason").asText()).contains(reason);
        assertThat(status(name).path("conditions").findValuesAsText("status")).containsExactly("False", "True");
        assertThat(API.names("pods")).containsAll(OLD);
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isEmpty();
    }

    void startSeed(String name) throws IOException {
        reconcile(name);
        acknowledge();
        reconcile(name);
    }

    void runToEnd(String name) throws IOException {
        for (int pass = 0; reconcile(name).isPresent(); pass++) {
            assertThat(pass).as(status(name) + log.toString(UTF_8)).isLessThan(PASSES_MAX);
            acknowledge();
            if (gateIsOpen(seed(name)) && runInitContainer(seed(name)) == 0) {
                API.apply("Pod", seed(name), "status: {conditions: [{type: Ready, status: 'True'}]}");
            }
        }
    }

    private static boolean gateIsOpen(String pod) {
        return API.get("pods/" + pod)
                .at("/status/conditions")
                .findValuesAsText("type")
                .contains(EtcdCluster.GROUP + "/voter");
    }

    static void acknowledge() {
        API.apply("EtcdCluster", "c", "status: {restore: '" + annotation(EtcdCluster.RESTORE_ANNOTATION) + "'}");
    }

    int runInitContainer(String pod) throws IOException {
        Path root = Files.createDirectories(directory.resolve(pod));
        Files.deleteIfExists(root.resolve(Ticket.FILE));
        if (ticket(pod).length > 0) {
            Files.write(root.resolve(Ticket.FILE), ticket(pod));
        }
        List<String> command = new ArrayList<>();
        for (JsonNode word : API.get("pods/" + pod).at("/spec/initContainers/0/command")) {
            command.add(word.asText().replace("=/var/etcd", "=" + root).replace("=/etc/etcd-restore", "=" + root));
        }
        for (JsonNode variable : API.get("pods/" + pod).at("/spec/initContainers/0/env")) {
            command.replaceAll(word -> word.replace(
                    "$(" + variable.path("name").asText() + ")",
                    variable.path("value").asText()));
        }
        assertThat(command).startsWith("/usr/local/bin/etcd-operator", RestoreMember.COMMAND);
        return RestoreMember.run(
                command.subList(2, command.size()), shared.resolve("etcdutl"), new PrintStream(log, true, UTF_8));
    }

    static byte[] ticket(String pod) {
        return Base64.getDecoder()
                .decode(API.get("secrets/" + pod + "-restore")
                        .at("/data/" + Ticket.FILE)
                        .asText());
    }

    static int code(Ticket ticket) throws Exception {
        var connection = RestoreMember.connect(ticket);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    void restartOperator() throws IOException {
        if (operator != null) {
            operator.close();
        }
        Scope scope = new Scope(NAMESPACE, "operator", false);
        OperatorPod self =
                new OperatorPod(API.client(), scope, "", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        operator = new RestoreReconciler(
                API.client(),
                scope,
                new Metrics(),
                new BackupFetch(
                        new Stores(API.client(), directory, false),
                        new ArchiveKeys(API.client()),
                        new WorkDirectory(directory.resolve("work"))),
                self,
                new BackupServer(self, address -> identity),
                () -> now);
    }

    static void createRestore(String name) {
        API.apply("EtcdRestore", name, "spec: {etcdCluster: {name: c}, backupStorageType: Volume, volume: {path: db}}");
    }

    Optional<Duration> reconcile(String name) throws IOException {
        return operator.reconcile(read(name));
    }

    static EtcdRestore read(String name) {
        return API.client()
                .resources(EtcdRestore.class)
                .inNamespace(NAMESPACE)
                .withName(name)
                .get();
    }

    static JsonNode status(String name) {
        return API.get("etcdrestores/" + name).path("status");
    }

    static String seed(String restore) {
        return status(restore).at("/plan/member").asText();
    }

    static String annotation(String key) {
        return API.get("etcdclusters/c").at("/metadata/annotations").path(key).asText();
    }
}
