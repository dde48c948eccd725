package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.operator.cluster.Labels;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Events;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore does not start what it cannot finish, and there is a way back from one that stopped. */
@Tag("ci")
final class RestoreSafetyTest extends RestoreFixture {
    @ParameterizedTest
    @ValueSource(strings = {"pods", "persistentvolumeclaims", "secrets"})
    void refusedObjectFailsTheRestoreBeforeAnyChange(String plural) throws IOException {
        API.forbid(plural);
        assertThat(reconcile("r")).isEmpty();
        assertFailedWithoutChange("r", "would be refused: exceeded quota");
    }

    @ParameterizedTest
    @CsvSource({"persistentvolumeclaims, 3, 4, 2", "requests.storage, 3Gi, 4Gi, 2048Mi"})
    void quotaMustHaveRoomForTheClaimsOfAllMembers(String resource, String small, String enough, String used)
            throws IOException {
        String quota = "status: {hard: {%1$s: '%2$s'}, used: {%1$s: '%3$s'}}";
        API.apply("ResourceQuota", "q", quota.formatted(resource, small, used));
        reconcile("r");
        assertFailedWithoutChange("r", "ResourceQuota q has no room for 2 new claims");

        API.apply("ResourceQuota", "q", quota.formatted(resource, enough, used));
        API.apply("EtcdRestore", "r", "spec: {revisionBump: 5}");
        runToEnd("r");
        assertRestored("r");
    }

    @Test
    void missingTlsSecretFailsTheRestoreBeforeAnyChange() throws IOException {
        API.apply("EtcdCluster", "c", "spec: {TLS: {static: {member: {peerSecret: gone}}}}");
        reconcile("r");
        assertFailedWithoutChange("r", "Secret gone does not exist");
    }

    @Test
    void refusalAfterTheClusterWasClaimedIsWaitedOutBeforeAnyDeletion() throws IOException {
        reconcile("r");
        acknowledge();
        API.forbid("persistentvolumeclaims");
        assertThat(reconcile("r")).isPresent();
        assertThat(status("r").path("message").asText()).contains("will retry", "exceeded quota");
        assertThat(API.names("pods")).containsAll(OLD);

        API.forbid("");
        runToEnd("r");
        assertRestored("r");
    }

    @Test
    void rollsBackFromEveryWriteOfARestore() throws IOException {
        boolean cut = true;
        for (int writes = 1; cut; writes++) {
            createCluster();
            reconcile("r");
            acknowledge();
            API.cutOffAfter(writes);
            try {
                reconcile("r");
                cut = false;
            } catch (KubernetesClientException e) {
                assertThat(e.getCode()).isEqualTo(503);
            }
            API.cutOffAfter(Integer.MAX_VALUE);
            requestRollback();
            assertThat(attend()).startsWith("waiting for EtcdRestore r");
            assertThat(reconcile("r")).isEmpty();
            attend();
            assertRolledBack();
        }
    }

    @Test
    void rollsBackOverTwoDeletedRestoresAndAKillAtEveryWrite() throws IOException {
        boolean cut = true;
        for (int writes = 1; cut; writes++) {
            createCluster();
            startSeed("r");
            API.remove("etcdrestores/r");
            createRestore("second");
            startSeed("second");
            API.remove("etcdrestores/second");
            assertThat(attend())
                    .endsWith("kubectl annotate -n team etcd/c --overwrite etcd.database.coreos.com/restore=roll-back");
            requestRollback();
            API.cutOffAfter(writes);
            try {
                attend();
                cut = false;
            } catch (KubernetesClientException e) {
                API.cutOffAfter(Integer.MAX_VALUE);
                attend();
            }
            assertRolledBack();
            assertThat(API.names("persistentvolumeclaims")).hasSize(4);
        }
    }

    @Test
    void rollbackStopsARestoreThatHasNotClaimedTheClusterYet() throws IOException {
        requestRollback();
        assertThat(attend()).startsWith("waiting for EtcdRestore r");
        assertThat(reconcile("r")).isEmpty();
        attend();
        assertFailedWithoutChange("r", "stopped by a request to roll");
    }

    @Test
    void rollbackStopsARestoreThatHasJustVerifiedItsBackup() throws IOException {
        reconcile("r");
        API.apply("EtcdRestore", "r", "status: {phase: Verified}");
        requestRollback();
        assertThat(reconcile("r")).isEmpty();
        attend();
        assertFailedWithoutChange("r", "stopped by a request to roll");
    }

    @Test
    void rollbackShowsTheReconcilerAPodThatIsStillTerminating() throws IOException {
        startSeed("r");
        API.remove("etcdrestores/r");
        API.apply("Pod", "c-old1", "metadata: {deletionTimestamp: '" + now + "'}");
        requestRollback();
        attend();
        assertThat(API.get("pods/c-old1").at("/metadata/labels/etcd_cluster").asText())
                .isEqualTo("c");
    }

    @Test
    void keepsTheRestoredMemberIfThereIsNothingToGoBackTo() throws IOException {
        startSeed("r");
        String member = seed("r");
        API.remove("etcdrestores/r");
        OLD.forEach(claim -> API.remove("persistentvolumeclaims/" + claim));
        requestRollback();
        assertThat(attend()).contains("no claims to go back to");
        assertThat(API.names("pods")).contains(member);

        createRestore("second");
        runToEnd("second");
        assertThat(status("second").path("succeeded").asBoolean()).isTrue();
    }

    @Test
    void restoreWithAnIdRunsOnceHoweverOftenItIsCreated() throws IOException {
        createWithId("first");
        runToEnd("r");
        assertRestored("r");
        assertThat(annotation(EtcdCluster.RESTORED_AT_ANNOTATION)).isEqualTo(now.toString());
        createWithId("second");
        runToEnd("r");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(RAISED + RestartRevision.STEP);
        List<String> pods = API.names("pods");

        for (String id : List.of("first", "second")) {
            createWithId(id);
            assertThat(reconcile("r")).isEmpty();
            assertThat(status("r").path("succeeded").asBoolean()).isTrue();
            assertThat(status("r").path("message").asText()).contains("has already run");
            assertThat(annotation(EtcdCluster.RESTORE_ANNOTATION)).isEmpty();
        }
        createWithId("first");
        API.apply("EtcdRestore", "r", "spec: {volume: {path: another}}");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("reason").asText()).contains("with another backup", "give a new id");
        assertThat(API.names("pods")).isEqualTo(pods);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreWithoutAnIdRunsOnceForItsNameAndBackup(boolean byEarlierRelease) throws IOException {
        runToEnd("r");
        List<String> pods = API.names("pods");
        if (byEarlierRelease) {
            String forgotten = "metadata: {annotations: {" + RestoreHistory.IDS + ": null}}";
            API.apply("EtcdCluster", "c", forgotten);
            API.apply("Pod", seed("r"), forgotten);
            API.apply("PersistentVolumeClaim", seed("r"), forgotten);
            reconcile("r");
        }
        replaceCluster();

        createWithId("");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("reason").asText()).contains("has already run", "set spec.id");
        assertThat(API.names("pods")).isEqualTo(pods);

        API.apply("EtcdRestore", "r", "spec: {id: again}");
        runToEnd("r");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(RAISED + RestartRevision.STEP);
        createRestore("other");
        runToEnd("other");
        assertThat(status("other").at("/plan/newRevision").asLong()).isEqualTo(RAISED + 2 * RestartRevision.STEP);
    }

    @Test
    void restoreIntoANewClusterGivesItTheDefaultsOfANewOne() throws IOException {
        API.remove("etcdclusters/c");
        OLD.forEach(member -> API.remove("pods/" + member));
        OLD.forEach(member -> API.remove("persistentvolumeclaims/" + member));
        API.apply("EtcdCluster", "c", "spec: {size: 3}");

        reconcile("r");
        API.apply("EtcdCluster", "c", "status: {bootstrapped: true}");
        runToEnd("r");

        assertThat(API.get("pods/" + seed("r")).at("/spec/containers/0").toString())
                .contains("quoin:v1", "--peer-ca-key-file=");
        assertThat(API.names("persistentvolumeclaims")).containsExactly(seed("r"));
        assertThat(API.names("secrets")).containsExactly("c-peer-ca-key");
    }

    @Test
    void restoreThatIsCreatedAgainHalfWayGoesOn() throws IOException {
        createWithId("first");
        startSeed("r");
        createWithId("first");
        runToEnd("r");
        assertThat(API.names("pods")).containsExactly(seed("r"), "operator");
        createWithId("first");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("message").asText()).contains("has already run");
    }

    @Test
    void restoreThatWasRolledBackDoesNotRunWhenItIsCreatedAgain() throws IOException {
        createWithId("first");
        reconcile("r");
        API.remove("etcdrestores/r");
        requestRollback();
        attend();
        createWithId("first");
        assertThat(reconcile("r")).isEmpty();
        assertFailedWithoutChange("r", "was rolled back or replaced");

        API.apply("EtcdRestore", "r", "spec: {id: 'a,b'}");
        reconcile("r");
        assertFailedWithoutChange("r", "spec.id: must have");
        API.apply("EtcdRestore", "r", "spec: {id: second}");
        runToEnd("r");
        assertRestored("r");
    }

    @ParameterizedTest
    @CsvSource({"replaced, pods", "replaced, persistentvolumeclaims", "deleted, pods"})
    void historyOutlivesTheManifest(String fate, String lost) throws IOException {
        createWithId("first");
        runToEnd("r");
        String member = seed("r");
        API.remove(lost + "/" + member);
        if (fate.equals("replaced")) {
            replaceCluster();
        } else {
            recreateCluster();
        }
        createWithId("first");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("message").asText()).contains("has already run");

        createWithId("");
        runToEnd("r");
        assertThat(status("r").at("/plan/newRevision").asLong()).isEqualTo(RAISED + RestartRevision.STEP);
        replaceCluster();
        createWithId("first");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("message").asText()).contains("has already run");
    }

    @Test
    void idIsUsedUpIfTheManifestIsReplacedWhileTheFirstMemberStarts() throws IOException {
        createWithId("first");
        startSeed("r");
        replaceCluster();
        createWithId("first");
        assertThat(reconcile("r")).isEmpty();
        assertThat(status("r").path("reason").asText()).contains("give a new id");
    }

    @Test
    void clusterThatWasDeletedWithItsClaimsIsRestoredAgainWhileItsPodsStillExist() throws IOException {
        createWithId("first");
        runToEnd("r");
        API.remove("persistentvolumeclaims/" + seed("r"));
        recreateCluster();
        now = now.plusSeconds(1);
        createWithId("first");
        runToEnd("r");
        assertThat(status("r").at("/plan/newRevision").asLong())
                .as("nothing records the first restore")
                .isGreaterThan(RAISED);
    }

    private static void replaceCluster() {
        API.apply("EtcdCluster", "c", "metadata: {annotations: null}");
    }

    private static void recreateCluster() {
        String spec = "spec: " + API.get("etcdclusters/c").path("spec");
        API.remove("etcdclusters/c");
        API.apply("EtcdCluster", "c", spec);
    }

    private static void createWithId(String id) {
        API.remove("etcdrestores/r");
        createRestore("r");
        API.apply("EtcdRestore", "r", "spec: {id: '" + id + "'}");
    }

    private static void requestRollback() {
        API.apply("EtcdCluster", "c", "metadata: {annotations: {" + EtcdCluster.RESTORE_ANNOTATION + ": roll-back}}");
    }

    private static String attend() {
        EtcdCluster cluster = API.client()
                .resources(EtcdCluster.class)
                .inNamespace(NAMESPACE)
                .withName("c")
                .require();
        return new Rollback(API.client(), new Events(API.client(), "operator")).attend(cluster);
    }

    private static void assertRolledBack() {
        assertThat(API.get("etcdclusters/c").at("/metadata/annotations").fieldNames())
                .toIterable()
                .isSubsetOf(RestoreHistory.IDS, Defaults.ANNOTATION);
        assertThat(API.names("pods")).isSubsetOf("operator", "c-old1", "c-old2");
        assertThat(API.names("persistentvolumeclaims"))
                .filteredOn(name -> API.get("persistentvolumeclaims/" + name)
                        .at("/metadata/labels")
                        .has("etcd_cluster"))
                .isEqualTo(OLD);
        assertThat(API.get("persistentvolumeclaims/c-old1").toString()).doesNotContain(Labels.RETAINED_FROM);
    }
}
