package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Scope;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores that succeed, fail and are interrupted. */
@Tag("ci")
final class RestoreReconcilerTest extends RestoreFixture {
    @Test
    void replacesTheMembersOnlyAfterTheClustersReconcilerHasPaused() throws IOException {
        reconcile("r");
        reconcile("r");
        assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isNotEmpty();
        assertThat(API.names("pods")).containsAll(OLD);

        runToEnd("r");
        assertRestored("r");
        assertThat(log.toString(UTF_8))
                .contains("--bump-revision=" + (RAISED - 2) + " --mark-compacted")
                .contains("--initial-cluster=" + seed("r") + "=http://" + seed("r") + ".c.team.svc:2380");
        assertThat(API.get("pods/" + seed("r"))
                        .at("/spec/initContainers/0/image")
                        .asText())
                .isEqualTo("quoin:v1");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(RAISED);
        assertThat(API.events()).contains("VolumesRetained: Kept the old claims c-old1, c-old2");
        assertThat(directory.resolve("work")).isEmptyDirectory();

        // After a reboot of the node there is no ticket, and the data must stay.
        assertThat(runInitContainer(seed("r"))).isZero();
        assertThat(log.toString(UTF_8)).contains("already restored");
        assertThat(reconcile("r")).isEmpty();
    }

    @Test
    void anEncryptedMembersVolumeGetsNoClearText() throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "current = k1\nk1 = " + "A".repeat(43) + "=\n");
        API.apply("EtcdCluster", "c", """
                spec:
                  pod:
                    etcdEnv: [{name: ETCD_ENCRYPTION_KEY_FILE, value: '%s'}]
                    volumes: [{name: keys, secret: {secretName: keys}}]
                    volumeMounts: [{name: keys, mountPath: /keys}]
                """.formatted(keys));
        runToEnd("r");

        assertThat(API.get("pods/" + seed("r")).at("/spec/initContainers/0").findValuesAsText("mountPath"))
                .containsOnlyOnce("/keys", "/var/etcd");
        assertThat(log.toString(UTF_8)).contains("/member/snap/restore.db ", "--encryption-key-file=" + keys);
        assertThat(directory.resolve(seed("r") + "/restore")).doesNotExist();
        byte[] bucket = "authUsers".getBytes(UTF_8);
        assertThat(Bytes.indexOf(snapshot, bucket)).isPositive();
        byte[] download = Files.readAllBytes(directory.resolve(seed("r") + "/data/member/db"));
        assertThat(download).hasSizeGreaterThan(snapshot.length);
        assertThat(Bytes.indexOf(download, bucket)).isNegative();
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
        assertThatThrownBy(() -> RestoreRun.refuseNewerFormat("3.6.0", "3.5.33", "spec.version"))
                .hasMessageContaining("spec.version");
        assertThatThrownBy(() -> RestoreRun.refuseNewerFormat("3.10.0", "3.9.1", "spec.version"))
                .hasMessageContaining("spec.version");
        assertThatCode(() -> {
                    RestoreRun.refuseNewerFormat("3.6.0", "3.6.14", "spec.version");
                    RestoreRun.refuseNewerFormat("", "3.4.23", "spec.version");
                    RestoreRun.refuseNewerFormat("3.7.0", "0.1.0", "spec.version");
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
        String stranger =
                ServerIdentity.generate(InetAddress.getLoopbackAddress()).certificate();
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
        assertThat(status("again").at("/plan/newRevision").asLong()).isEqualTo(RAISED + RestartRevision.STEP);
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

    @ParameterizedTest
    @CsvSource({"null, 2Gi", "volume, 1Gi"})
    void correctedSpecReachesAFirstMemberThatCannotStart(String volume, String storage) throws IOException {
        startSeed("r");
        API.apply("PersistentVolumeClaim", seed("r"), "spec: {volumeName: " + volume + "}");
        API.apply("Pod", seed("r"), "status: {containerStatuses: [{name: etcd, state: {waiting: {reason: Err}}}]}");
        API.apply("EtcdCluster", "c", """
                spec: {repository: right, pod: {persistentVolumeClaimSpec: {resources: {requests: {storage: 2Gi}}}}}""");
        runToEnd("r");
        assertRestored("r");
        assertThat(API.get("pods/" + seed("r")).at("/spec/containers/0/image").asText())
                .isEqualTo("right:v3.4.23");
        assertThat(API.get("persistentvolumeclaims/" + seed("r")).toString()).contains("right:v3.4.23", storage);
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
}
