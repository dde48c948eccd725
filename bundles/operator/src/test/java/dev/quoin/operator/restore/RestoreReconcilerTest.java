package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.env.fixture.Etcdctl;
import dev.quoin.operator.fixture.MockApiServer;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClientException;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores of a real etcd's snapshot. The test plays the cluster's reconciler, the kubelet and etcdutl. */
final class RestoreReconcilerTest {
    private static final MockApiServer API = new MockApiServer();
    private static final List<String> OLD = List.of("c-old1", "c-old2");
    private static final int PASSES_MAX = 10;

    @TempDir
    static Path shared;

    private static byte[] snapshot;
    private static ServerIdentity identity;

    @TempDir
    Path directory;

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private Instant now = MockApiServer.START;
    private RestoreReconciler operator;

    @BeforeAll
    static void takeSnapshot() throws IOException {
        EtcdProcess.assumeInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(shared.resolve("data"))) {
            etcd.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
            Etcdctl.print("--endpoints=" + etcd.url(), "snapshot", "save", shared + "/db");
        }
        snapshot = Files.readAllBytes(shared.resolve("db"));
        identity = ServerIdentity.generate(InetAddress.getLoopbackAddress(), new WorkDirectory(shared.resolve("keys")));
        // Keeps the file and the arguments that it was given.
        Files.writeString(shared.resolve("etcdutl"), """
                #!/bin/sh -e
                mkdir -p "${4#*=}/member"
                cp "$3" "${4#*=}/member/db"
                echo "$@"
                """);
        Files.setPosixFilePermissions(shared.resolve("etcdutl"), PosixFilePermissions.fromString("rwx------"));
    }

    @AfterAll
    static void stop() {
        API.close();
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

    @Test
    void replacesTheMembersOnlyAfterTheClustersReconcilerHasPaused() throws IOException {
        reconcile("r");
        reconcile("r");
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isNotEmpty();
        assertThat(API.names("pods")).containsAll(OLD);

        runToEnd("r");
        assertRestored("r");
        assertThat(log.toString(UTF_8))
                .contains("--bump-revision=1000000000 --mark-compacted")
                .contains("--initial-cluster=" + seed("r") + "=http://" + seed("r") + ".c.team.svc:2380");
        assertThat(API.get("pods/" + seed("r"))
                        .at("/spec/initContainers/1/image")
                        .asText())
                .isEqualTo("quoin:v1");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(1_000_000_002);
        assertThat(API.events()).contains("VolumesRetained: Kept the old claims c-old1, c-old2");
        assertThat(directory.resolve("work")).isEmptyDirectory();

        // After a reboot of the node there is no ticket, and the data must stay.
        assertThat(runInitContainer(seed("r"))).isZero();
        assertThat(log.toString(UTF_8)).contains("already restored");
        assertThat(reconcile("r")).isEmpty();
    }

    @Test
    void resumesAfterAKillAtEveryWrite() throws IOException {
        int kills = 0;
        for (boolean killed = true; killed; kills++) {
            createCluster();
            API.cutOffAfter(kills + 1);
            try {
                runToEnd("r");
                killed = false;
            } catch (KubernetesClientException e) {
                API.cutOffAfter(Integer.MAX_VALUE);
                restartOperator();
                runToEnd("r");
            }
            assertRestored("r");
        }
        assertThat(kills).isGreaterThan(15);
    }

    @ParameterizedTest
    @CsvSource({
        "flipped, does not match the SHA-256",
        "truncated, has no SHA-256 at its end",
        "empty, has no SHA-256 at its end",
        "broken under a valid digest, the snapshot is not valid",
        "missing, the newest periodic backup there is db_v7_2030-01-01-00:00:00"
    })
    void badBackupChangesNothingAndIsNotRetried(String kind, String reason) throws IOException {
        Path file = directory.resolve(NAMESPACE + "/db");
        byte[] bytes = snapshot.clone();
        switch (kind) {
            case "flipped" -> bytes[bytes.length / 2] ^= 1;
            case "truncated" -> bytes = Arrays.copyOf(bytes, 8192);
            case "empty" -> bytes = new byte[0];
            case "missing" -> file = Files.move(file, file.resolveSibling("db_v7_2030-01-01-00:00:00"));
            default -> {
                byte[] body = Arrays.copyOf(bytes, bytes.length - 32);
                Arrays.fill(body, 8192, body.length, (byte) 0);
                bytes = Bytes.concat(body, Hashing.sha256().hashBytes(body).asBytes());
            }
        }
        Files.write(file, bytes);
        assertThat(reconcile("r")).isEmpty();
        assertFailedWithoutChange("r", reason);
        assertThat(directory.resolve("work")).isEmptyDirectory();

        Files.write(directory.resolve(NAMESPACE + "/db"), snapshot);
        reconcile("r");
        assertFailedWithoutChange("r", reason);
        API.apply("EtcdRestore", "r", "spec: {revisionBump: 5}");
        runToEnd("r");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EtcdRestore | r | spec: {etcdCluster: {name: null}}     | spec.etcdCluster.name: is required
            EtcdRestore | r | spec: {etcdCluster: {name: typo}}     | EtcdCluster typo does not exist
            EtcdRestore | r | spec: {revisionBump: -1}              | spec.revisionBump: must be an integer
            EtcdRestore | r | status: {reason: failed under coreos} | failed under coreos
            EtcdCluster | c | spec: {size: 0}                       | EtcdCluster c is invalid: spec.size
            """)
    void unusableSpecChangesNothing(String kind, String name, String change, String reason) throws IOException {
        API.apply(kind, name, change);
        now = now.plusSeconds(90);
        assertThat(reconcile("r")).isEmpty();
        assertFailedWithoutChange("r", reason);
    }

    @Test
    void operatorThatCannotNameItsImageChangesNothing() throws IOException {
        API.remove("pods/operator");
        reconcile("r");
        assertFailedWithoutChange("r", "set -restore-image");
    }

    @Test
    void backupOfANewerStorageVersionIsRefused() {
        assertThatThrownBy(() -> RestoreRun.refuseNewerFormat("3.6.0", "3.5.33"))
                .hasMessageContaining("spec.version");
        assertThatCode(() -> {
                    RestoreRun.refuseNewerFormat("3.6.0", "3.6.14");
                    RestoreRun.refuseNewerFormat("", "3.4.23");
                    RestoreRun.refuseNewerFormat("3.7.0", "0.1.0");
                })
                .doesNotThrowAnyException();
    }

    @Test
    void backupIsServedOnlyWithTheTokenAndOnlyDuringTheRestore() throws Exception {
        startSeed("r");
        Ticket ticket = Ticket.parse(ticket(seed("r")));
        assertThat(API.get("pods/" + seed("r")).toString() + status("r") + API.events())
                .doesNotContain(ticket.token());
        assertThat(code(ticket)).isEqualTo(200);
        assertThat(code(new Ticket(ticket.url(), "", ticket.certificate()))).isEqualTo(403);
        assertThat(code(new Ticket(ticket.url(), ticket.token() + "0", ticket.certificate())))
                .isEqualTo(403);
        assertThat(code(new Ticket(ticket.url() + "x", ticket.token(), ticket.certificate())))
                .isEqualTo(403);
        String stranger = ServerIdentity.generate(
                        InetAddress.getLoopbackAddress(), new WorkDirectory(shared.resolve("x")))
                .certificate();
        assertThatThrownBy(() -> code(new Ticket(ticket.url(), ticket.token(), stranger)))
                .isInstanceOf(SSLException.class);

        restartOperator();
        reconcile("r");
        Ticket next = Ticket.parse(ticket(seed("r")));
        assertThat(code(new Ticket(next.url(), ticket.token(), next.certificate())))
                .isEqualTo(403);
        EtcdRestore deleted = read("r");
        API.remove("etcdrestores/r");
        operator.reconcile(deleted);
        assertThat(directory.resolve("work")).isEmptyDirectory();
    }

    @Test
    void backupThatIsGoneAfterARestartIsWaitedForBeforeAnyDeletion() throws IOException {
        reconcile("r");
        acknowledge();
        restartOperator();
        Files.delete(directory.resolve(NAMESPACE + "/db"));
        assertThat(reconcile("r")).isPresent();
        assertThat(status("r").path("message").asText()).contains("will retry", "does not exist");
        assertThat(API.names("pods")).containsAll(OLD);

        Files.write(directory.resolve(NAMESPACE + "/db"), snapshot);
        runToEnd("r");
        assertRestored("r");
    }

    @Test
    void secondRestoreIsRefusedUntilTheFirstIsDeleted() throws IOException {
        startSeed("r");
        String abandoned = seed("r");
        createRestore("second");
        reconcile("second");
        assertThat(status("second").path("reason").asText()).startsWith("EtcdRestore r is restoring this cluster");

        API.remove("etcdrestores/r");
        createRestore("third");
        runToEnd("third");
        assertThat(API.names("pods")).contains(seed("third")).doesNotContain(abandoned);
    }

    @Test
    void restoringTheSameBackupAgainRaisesTheRevisionAgain() throws IOException {
        runToEnd("r");
        createRestore("again");
        runToEnd("again");
        assertThat(status("again").at("/plan/newRevision").asLong()).isEqualTo(2_000_000_002);
    }

    @Test
    void reportsWhyThePodIsNotReadyAndReplacesAnEvictedOne() throws IOException {
        startSeed("r");
        API.apply("Pod", seed("r"), """
                status:
                  initContainerStatuses:
                  - {name: restore, lastState: {terminated: {exitCode: 1, message: No space left on device}}}
                """);
        reconcile("r");
        assertThat(status("r").path("message").asText()).endsWith("restore exited with 1: No space left on device");
        API.apply("Pod", seed("r"), "status: {phase: Failed}");
        reconcile("r");
        assertThat(API.names("pods")).doesNotContain(seed("r"));
        runToEnd("r");
        assertRestored("r");
    }

    @Test
    void removingTheAnnotationCancels() throws IOException {
        reconcile("r");
        API.apply("EtcdCluster", "c", "metadata: {annotations: {" + EtcdCluster.RESTORE_ANNOTATION + ": null}}");
        reconcile("r");
        assertFailedWithoutChange("r", "was removed from the EtcdCluster");
    }

    @Test
    void leavesTheClusterOfAnotherOperator() throws IOException {
        API.apply("EtcdCluster", "c", "metadata: {annotations: {" + Scope.ANNOTATION + ": clusterwide}}");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").isMissingNode()).isTrue();
    }

    private void assertRestored(String name) {
        assertThat(status(name).path("succeeded").asBoolean())
                .as(status(name).toString())
                .isTrue();
        assertThat(API.names("pods")).containsExactly(seed(name), "operator");
        assertThat(directory.resolve(seed(name) + "/data/member/db")).hasBinaryContent(snapshot);
        assertThat(directory.resolve(seed(name) + "/restore.db")).doesNotExist();
        assertThat(API.names("persistentvolumeclaims")).containsExactlyInAnyOrder("c-old1", "c-old2", seed(name));
        for (String claim : OLD) {
            JsonNode metadata = API.get("persistentvolumeclaims/" + claim).path("metadata");
            assertThat(metadata.path("labels").toString()).isEqualTo("{\"" + RestoreTarget.RETAINED_FROM + "\":\"c\"}");
            assertThat(metadata.has("ownerReferences")).isFalse();
        }
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isEmpty();
        assertThat(API.names("secrets")).isEmpty();
    }

    private static void assertFailedWithoutChange(String name, String reason) {
        assertThat(status(name).path("reason").asText()).contains(reason);
        assertThat(API.names("pods")).containsAll(OLD);
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isEmpty();
    }

    private void startSeed(String name) throws IOException {
        reconcile(name);
        acknowledge();
        reconcile(name);
    }

    private void runToEnd(String name) throws IOException {
        for (int pass = 0; reconcile(name).isPresent(); pass++) {
            assertThat(pass).as(status(name) + log.toString(UTF_8)).isLessThan(PASSES_MAX);
            acknowledge();
            if (API.names("pods").contains(seed(name)) && runInitContainer(seed(name)) == 0) {
                API.apply("Pod", seed(name), "status: {conditions: [{type: Ready, status: 'True'}]}");
            }
        }
    }

    private static void acknowledge() {
        API.apply("EtcdCluster", "c", "status: {restore: '" + annotation(EtcdCluster.RESTORE_ANNOTATION) + "'}");
    }

    private int runInitContainer(String pod) throws IOException {
        Path root = Files.createDirectories(directory.resolve(pod));
        Files.deleteIfExists(root.resolve(Ticket.FILE));
        if (ticket(pod).length > 0) {
            Files.write(root.resolve(Ticket.FILE), ticket(pod));
        }
        List<String> command = new ArrayList<>();
        for (JsonNode word : API.get("pods/" + pod).at("/spec/initContainers/1/command")) {
            command.add(word.asText().replace("=/var/etcd", "=" + root).replace("=/etc/etcd-restore", "=" + root));
        }
        assertThat(command).startsWith("/usr/local/bin/etcd-operator", RestoreMember.COMMAND);
        return RestoreMember.run(
                command.subList(2, command.size()), shared.resolve("etcdutl"), new PrintStream(log, true, UTF_8));
    }

    private static byte[] ticket(String pod) {
        return Base64.getDecoder()
                .decode(API.get("secrets/" + pod + "-restore")
                        .at("/data/" + Ticket.FILE)
                        .asText());
    }

    private static int code(Ticket ticket) throws Exception {
        var connection = RestoreMember.connect(ticket);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private void restartOperator() throws IOException {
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
                        new Stores(API.client(), directory, false), new WorkDirectory(directory.resolve("work"))),
                self,
                new BackupServer(self, address -> identity),
                () -> now);
    }

    private static void createRestore(String name) {
        API.apply("EtcdRestore", name, "spec: {etcdCluster: {name: c}, backupStorageType: Volume, volume: {path: db}}");
    }

    private Optional<Duration> reconcile(String name) throws IOException {
        return operator.reconcile(read(name));
    }

    private static EtcdRestore read(String name) {
        return API.client()
                .resources(EtcdRestore.class)
                .inNamespace(NAMESPACE)
                .withName(name)
                .get();
    }

    private static JsonNode status(String name) {
        return API.get("etcdrestores/" + name).path("status");
    }

    private static String seed(String restore) {
        return status(restore).at("/plan/member").asText();
    }

    private static String annotation(String key) {
        return API.get("etcdclusters/c").at("/metadata/annotations").path(key).asText();
    }
}
