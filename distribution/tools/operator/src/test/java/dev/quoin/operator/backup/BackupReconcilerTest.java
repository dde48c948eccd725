package dev.quoin.operator.backup;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.archiver.store.Writer;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.http.LoopbackServer.Request;
import dev.quoin.itests.support.http.MockS3;
import dev.quoin.operator.fixture.MockApiServer;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of real etcd servers into a mock of S3. Each pass is that of a newly started operator. */
@Tag("ci")
final class BackupReconcilerTest {
    private static final MockApiServer API = new MockApiServer();
    private static final MockS3 S3 = new MockS3();
    private static final String HOURLY = "{backupIntervalInSecond: 3600, maxBackups: 2}";
    private static final String OLD = "etcd/db_v2_2020-01-01-00:00:00";
    private static final String ALERT = "_held{namespace=\"team\",name=\"b\"} 1";
    private static final String NO_ALERT = "_held{namespace=\"team\",name=\"b\"} 0";

    private static Server etcd;
    private static Server lagging;

    @TempDir
    Path directory;

    private final Metrics metrics = new Metrics();
    private Instant now = MockApiServer.START;
    private Scope scope = new Scope(NAMESPACE, "operator", false);

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(data.resolve("a"));
        lagging = SystemEtcd.start(data.resolve("b"));
        etcd.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
        etcd.post("/v3/kv/put", "{\"key\":\"Yg==\",\"value\":\"Yg==\"}");
    }

    @AfterAll
    static void stop() throws IOException {
        API.close();
        S3.close();
        for (Server server : Arrays.asList(etcd, lagging)) {
            if (server != null) {
                server.close();
            }
        }
    }

    @BeforeEach
    void reset() {
        API.clear();
        API.secret("store", S3.secret());
        API.apply("Lease", Scope.LEASE, "{}");
        S3.reset();
    }

    @Test
    void singleBackupIsTakenOnceFromTheMemberWithTheHighestRevision() throws IOException {
        create("b", "{}");
        API.apply(
                "EtcdBackup", "b", "spec: {etcdEndpoints: ['" + lagging.endpoint() + "', '" + etcd.endpoint() + "']}");
        assertThat(reconcile("b")).isEmpty();

        JsonNode status = status("b");
        assertThat(status.path("succeeded").asBoolean()).as(status.toString()).isTrue();
        assertThat(status.path("etcdRevision").asLong()).isEqualTo(3);
        assertThat(status.path("etcdVersion").asText()).startsWith("3.");
        assertThat(status.path("path").asText()).isEqualTo("backups/etcd/db");
        assertThat(status.path("lastSuccessDate").asText()).isEqualTo("2030-01-02T03:04:05Z");
        Path file = Files.write(directory.resolve("db"), S3.objects.get("etcd/db"));
        assertThat(Etcdctl.print("snapshot", "status", "-w", "json", file.toString()))
                .contains("\"revision\":3");
        assertThat(directory.resolve("work")).isEmptyDirectory();
        assertThat(metrics.text())
                .contains("etcd_operator_backups_success_total{namespace=\"team\",name=\"b\"} 1")
                .contains("_last_success{namespace=\"team\",name=\"b\"} " + now.getEpochSecond());

        S3.objects.clear();
        API.apply("EtcdBackup", "b", "spec: {backupPolicy: {timeoutInSecond: 5}}");
        assertThat(reconcile("b")).isEmpty();
        assertThat(S3.objects).isEmpty();
    }

    @Test
    void periodicBackupKeepsItsScheduleAndDeletesOnlyItsOwnOldestFiles() {
        List<String> others = List.of(
                "etcd/db",
                "etcd/db2_v1_2019-01-01-00:00:00",
                "etcd/db_v1_2019-01-01-00:00:00.keep",
                "etcd/db_v1_2019-01-01-00:00:00/file",
                "etcd/db_v2_v1_2019-01-01-00:00:00");
        others.forEach(key -> S3.objects.put(key, new byte[1]));
        putOwn(OLD);
        create("b", HOURLY);

        assertThat(reconcile("b")).contains(Duration.ofHours(1));
        assertThat(status("b").path("conditions").findValuesAsText("status")).containsExactly("True", "False");
        assertThat(metrics.text()).containsPattern("_deadline_timestamp_seconds.* " + (now.getEpochSecond() + 7200));
        assertThat(S3.objects).containsKeys(OLD, "etcd/db_v3_2030-01-02-03:04:05");
        now = now.plus(Duration.ofMinutes(45));
        assertThat(reconcile("b")).contains(Duration.ofMinutes(15));
        now = now.plus(Duration.ofMinutes(15));
        reconcile("b");

        assertThat(files().stream().filter(key -> !others.contains(key)))
                .containsExactly("etcd/db_v3_2030-01-02-03:04:05", "etcd/db_v3_2030-01-02-04:04:05");
        assertThat(S3.objects.keySet()).containsAll(others);
    }

    @Test
    void twoOperatorsWithOnePathDeleteAndReplaceOnlyWhatEachWrote() {
        S3.objects.put(OLD, new byte[1]);
        create("b", HOURLY);
        backUpHourly(etcd, 3);
        List<String> others = files();
        assertThat(others).hasSize(3).contains(OLD);

        API.remove("etcdbackups/b");
        API.remove("leases/" + Scope.LEASE);
        API.apply("Lease", Scope.LEASE, "{}");
        create("b", "{backupIntervalInSecond: 3600, maxBackups: 1}");
        reconcile("b");
        assertThat(files()).containsAll(others).hasSize(4);
        backUpHourly(etcd, 2);

        assertThat(files()).containsAll(others).hasSize(4);
        assertThat(S3.objects.keySet()).filteredOn(key -> key.contains(".by-")).hasSize(3);
    }

    @Test
    void aClusterThatIsCreatedAnewPushesOutNoBackupOfAHigherRevision() {
        create("b", HOURLY);
        backUpHourly(etcd, 3);
        List<String> good = files();
        assertThat(status("b").has("message")).isFalse();
        assertThat(metrics.text()).contains("_held{namespace=\"team\",name=\"b\"} 0");

        API.remove("etcdbackups/b");
        create("b", HOURLY);
        backUpHourly(lagging, 4);
        assertThat(files()).containsAll(good).hasSize(4);
        assertHeld("backups/" + good.get(1));

        // The revision of the new history passes that of the old.
        backUpHourly(etcd, 3);
        assertThat(status("b").path("held").toString()).contains(good.get(1));
        assertThat(S3.objects).containsKey(good.get(1)).doesNotContainKey(good.get(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"restored", "accepted"})
    void aPersonEndsTheAlertAboutAnotherClusterButNotTheHold(String act) {
        create("b", HOURLY);
        backUpHourly(etcd, 2);
        String id = status("b").path("clusterID").asText();
        String last = status("b").path("path").asText();
        pretendAnotherCluster();
        API.remove("etcdbackups/b");
        create("b", HOURLY);
        restored(id, MockApiServer.START);
        backUpHourly(etcd, 3);
        assertHeld(last);
        assertThat(files()).hasSize(3);

        if (act.equals("restored")) {
            restored(id, now);
        } else {
            API.apply("EtcdBackup", "b", "spec: {backupPolicy: {acceptCluster: '" + id + "'}}");
        }
        reconcile("b");
        assertThat(metrics.text()).contains(NO_ALERT);

        API.remove("etcdclusters/c");
        API.remove("etcdbackups/b");
        create("b", HOURLY);
        backUpHourly(etcd, 3);
        assertThat(status("b").path("held")).map(JsonNode::asText).containsExactly(last);
        assertThat(status("b").has("message")).isFalse();
        assertThat(metrics.text()).contains(NO_ALERT);
        assertThat(files()).hasSize(3).contains(key(last));
    }

    @Test
    void anAcceptedClusterThatLosesItsDataRaisesTheAlert() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        String accepted = status("b").path("path").asText();
        String id = status("b").path("clusterID").asText();
        pretendAnotherCluster();
        API.apply("EtcdBackup", "b", "spec: {backupPolicy: {acceptCluster: '" + id + "'}}");
        backUpHourly(etcd, 1);
        assertThat(metrics.text()).contains(NO_ALERT);

        String lost = "etcd/db_v4_2030-01-02-05:30:00";
        S3.objects.put(lost, new byte[1]);
        backUpHourly(etcd, 1);
        assertHeld("backups/" + lost, accepted);
    }

    @Test
    void theMetricCountsTheHoldsThatRaiseTheAlert() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        Instant restore = now.plusSeconds(60);
        for (Server member : List.of(lagging, etcd, lagging)) {
            backUpHourly(member, 1);
        }
        assertThat(metrics.text()).contains("_held{namespace=\"team\",name=\"b\"} 3");

        restored(status("b").path("clusterID").asText(), restore);
        reconcile("b");
        assertThat(metrics.text()).contains("_held{namespace=\"team\",name=\"b\"} 2");
        API.remove("etcdclusters/c");
        S3.refused = BackupReconcilerTest::isListing;
        reconcile("b");
        assertThat(metrics.text()).contains("_held{namespace=\"team\",name=\"b\"} 2");
    }

    @Test
    void aHoldAndItsAlertOutliveACrdThatDropsThem() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        String last = status("b").path("path").asText();
        for (Server member : List.of(lagging, etcd, etcd, etcd)) {
            API.apply("EtcdBackup", "b", "status: {held: null, clusterID: null}");
            backUpHourly(member, 1);
        }
        API.apply("EtcdBackup", "b", "status: {held: null, clusterID: null}");
        S3.refused = BackupReconcilerTest::isListing;
        reconcile("b");
        assertThat(metrics.text()).contains("_held{namespace=\"team\",name=\"b\"} 2");
        assertThat(files()).contains(key(last));
    }

    @Test
    void aHoldOfRelease14IsRecordedBeforeTheNextBackup() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        S3.objects.keySet().removeIf(key -> key.contains(".cluster-"));
        putOwn(OLD);
        API.apply("EtcdBackup", "b", "status: {held: ['backups/" + OLD + "']}");
        reconcile("b");

        API.remove("etcdbackups/b");
        create("b", HOURLY);
        backUpHourly(etcd, 3);
        assertHeld("backups/" + OLD);

        S3.objects.remove(OLD + ".held");
        backUpHourly(etcd, 1);
        assertThat(files()).hasSize(2).doesNotContain(OLD);
    }

    @Test
    void theLastBackupIsHeldAlsoIfAnotherHasALaterTime() {
        create("b", "{backupIntervalInSecond: 3600}");
        backUpHourly(etcd, 1);
        String last = status("b").path("path").asText();
        putOwn("etcd/db_v1_2099-01-01-00:00:00");
        pretendAnotherCluster();
        backUpHourly(etcd, 1);
        assertThat(S3.objects).containsKey(key(last) + ".held");
    }

    @Test
    void theHighestRevisionIsHeldAlsoIfAnEarlierReleaseHasStoredLowerOnesSince() {
        String lost = "etcd/db_v9_2019-01-01-00:00:00";
        S3.objects.put(lost, new byte[1]);
        putOwn(OLD);
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        assertHeld("backups/" + lost);
    }

    @Test
    void noBackupOfAnotherClusterIsStoredBeforeTheHoldIsRecorded() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        String last = status("b").path("path").asText();
        pretendAnotherCluster();
        API.remove("etcdbackups/b");
        create("b", HOURLY);
        S3.refused = request -> request.path.endsWith(".held");
        backUpHourly(etcd, 1);
        assertThat(status("b").path("phase").asText()).isEqualTo("Failed");

        S3.refused = request -> false;
        backUpHourly(etcd, 3);
        assertHeld(last);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupThatKnowsNothingOfEarlierOnesGoesOnAndHoldsOnceItCanList(boolean otherCluster) {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        String last = status("b").path("path").asText();
        if (otherCluster) {
            pretendAnotherCluster();
        }
        API.remove("etcdbackups/b");
        create("b", HOURLY);
        S3.refused = BackupReconcilerTest::isListing;
        backUpHourly(etcd, 2);
        assertThat(files()).hasSize(3);

        S3.refused = request -> false;
        backUpHourly(etcd, 1);
        assertThat(files()).hasSize(otherCluster ? 3 : 2);
        if (otherCluster) {
            assertHeld(last);
        }
    }

    @Test
    void theHoldOfAnotherClustersBackupEndsWithTheFileAndNotWithItsRecord() {
        create("b", "{backupIntervalInSecond: 3600, maxBackups: 4}");
        backUpHourly(etcd, 2);
        String last = status("b").path("path").asText();
        pretendAnotherCluster();
        backUpHourly(etcd, 1);
        S3.objects.remove(key(last) + ".held");
        backUpHourly(etcd, 1);
        assertHeld(last);

        S3.objects.remove(key(last));
        backUpHourly(etcd, 1);
        assertThat(status("b").has("held")).isFalse();
    }

    @Test
    void aClusterThatWasRecordedByAFastClockCausesOneHold() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        String last = status("b").path("path").asText();
        S3.objects.put("etcd/db_v0_2099-01-01-00:00:00.cluster-abc", new byte[1]);
        backUpHourly(etcd, 4);
        assertHeld(last);
    }

    @Test
    void aSingleBackupAtThePathOfAPeriodicOneHidesNoChangeOfTheCluster() {
        create("b", HOURLY);
        backUpHourly(lagging, 1);
        String last = status("b").path("path").asText();
        API.remove("etcdbackups/b");
        for (Server member : List.of(lagging, etcd)) {
            create("b", "{}");
            backUpHourly(member, 1);
            API.remove("etcdbackups/b");
        }
        create("b", HOURLY);
        backUpHourly(etcd, 3);
        assertThat(files()).contains(key(last));
    }

    @Test
    void aPeriodicBackupAtThePathOfASingleOneHidesNoChangeOfTheCluster() {
        create("b", "{}");
        backUpHourly(lagging, 1);
        byte[] good = S3.objects.get("etcd/db");
        for (String policy : List.of(HOURLY, "{}")) {
            API.remove("etcdbackups/b");
            create("b", policy);
            backUpHourly(etcd, 1);
        }
        assertThat(S3.objects.values()).anyMatch(file -> Arrays.equals(file, good));
    }

    @Test
    void aSingleBackupWaitsForAListingThatFailsJustNow() {
        create("b", "{}");
        backUpHourly(lagging, 1);
        byte[] good = S3.objects.get("etcd/db");
        API.remove("etcdbackups/b");
        create("b", "{}");
        S3.throttled = BackupReconcilerTest::isListing;
        backUpHourly(etcd, 1);
        assertThat(S3.objects.get("etcd/db")).isEqualTo(good);

        S3.throttled = request -> false;
        backUpHourly(etcd, 1);
        assertHeld("backups/etcd/db_v1_2030-01-02-06:04:05");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleBackupRaisesNoAlertAboutTheClusterThatARestoreHasReplaced(boolean earlierRestore) {
        create("b", "{}");
        backUpHourly(lagging, 1);
        API.remove("etcdbackups/b");
        create("b", "{}");
        backUpHourly(etcd, 1);
        restored(status("b").path("clusterID").asText(), now.minus(Duration.ofMinutes(earlierRestore ? 90 : 30)));
        reconcile("b");
        assertThat(metrics.text()).contains(earlierRestore ? ALERT : NO_ALERT);
    }

    @Test
    void aSingleBackupNeedsNoConditionalWriteIfTheListingShowsNoFile() {
        S3.refused = request -> !request.header("If-None-Match").isEmpty()
                || (request.method.equals("GET") && !isListing(request) && !S3.objects.containsKey("etcd/db"));
        create("b", "{}");
        reconcile("b");
        assertThat(status("b").path("succeeded").asBoolean()).isTrue();
    }

    @Test
    void aBackupWhoseListingFailsLaterGoesOnAndDeletesNothing() {
        create("b", HOURLY);
        backUpHourly(etcd, 1);
        S3.refused = BackupReconcilerTest::isListing;
        backUpHourly(etcd, 2);
        assertThat(files()).hasSize(3);
        assertThat(API.events()).last().asString().startsWith("RetentionFailed");
    }

    @Test
    void aWriteOnceBucketTakesAllRecords() {
        S3.writeOnce = true;
        create("b", "{backupIntervalInSecond: 3600}");
        backUpHourly(etcd, 3);
        assertThat(S3.objects).hasSize(7);
        String last = status("b").path("path").asText();
        backUpHourly(lagging, 2);
        assertHeld(last);
    }

    @Test
    void aBackupWithoutRetentionAndTheRightToListStillWarns() {
        S3.refused = BackupReconcilerTest::isListing;
        create("b", "{backupIntervalInSecond: 3600}");
        backUpHourly(etcd, 2);
        String last = status("b").path("path").asText();
        assertThat(status("b").has("message")).isFalse();
        backUpHourly(lagging, 2);
        assertHeld(last);
    }

    @Test
    void aSingleBackupKeepsACopyOfAFileWithAHigherRevision() {
        S3.objects.put("etcd/db", new byte[1]);
        for (int i = 0; i < 2; i++) {
            API.remove("etcdbackups/b");
            create("b", "{}");
            reconcile("b");
            assertThat(status("b").path("succeeded").asBoolean()).isTrue();
        }
        assertThat(files()).containsExactlyInAnyOrder("etcd/db");
        byte[] good = S3.objects.get("etcd/db");

        API.remove("etcdbackups/b");
        create("b", "{}");
        backUpHourly(lagging, 1);
        assertHeld("backups/etcd/db_v3_2030-01-02-04:04:05");
        assertThat(S3.objects.get("etcd/db_v3_2030-01-02-04:04:05")).isEqualTo(good);
        assertThat(S3.objects.get("etcd/db")).isNotEqualTo(good);
        assertThat(directory.resolve("work")).isEmptyDirectory();

        S3.objects.remove("etcd/db_v3_2030-01-02-04:04:05");
        reconcile("b");
        assertThat(status("b").has("held")).isFalse();
        assertThat(metrics.text()).contains(NO_ALERT);
    }

    @Test
    void aSingleBackupKeepsACopyOfAnotherClustersFile() {
        create("b", "{}");
        backUpHourly(lagging, 1);
        API.remove("etcdbackups/b");
        create("b", "{}");
        backUpHourly(etcd, 1);
        assertHeld("backups/etcd/db_v1_2030-01-02-05:04:05");

        String id = status("b").path("clusterID").asText();
        API.apply("EtcdBackup", "b", "spec: {backupPolicy: {acceptCluster: '" + id + "'}}");
        reconcile("b");
        assertThat(metrics.text()).contains(NO_ALERT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleBackupReplacesNoFileThatItIsRefused(boolean mayList) {
        byte[] earlier = {1};
        S3.objects.put("etcd/db", earlier);
        List<String> methods = new CopyOnWriteArrayList<>();
        S3.refused = request ->
                methods.add(request.method) && request.method.equals("GET") && !(mayList && isListing(request));
        create("b", "{}");
        reconcile("b");
        assertThat(status("b").path("Reason").asText()).contains("backups/etcd/db is not replaced");
        assertThat(S3.objects).containsOnlyKeys("etcd/db").containsValue(earlier);
        // Some stores ignore the condition of a write.
        assertThat(methods.contains("PUT")).isEqualTo(!mayList);
    }

    @Test
    void aSingleBackupNeedsNoRightToWriteOtherNames() {
        S3.refused = request -> request.method.equals("PUT") && !request.path.endsWith("etcd/db");
        create("b", "{}");
        reconcile("b");
        assertThat(status("b").path("succeeded").asBoolean()).isTrue();
    }

    @Test
    void aSingleBackupReplacesNoFileThatItCannotReadJustNow() {
        byte[] earlier = {1};
        S3.objects.put("etcd/db", earlier);
        S3.throttled = request -> request.method.equals("GET");
        create("b", "{}");
        reconcile("b");
        assertThat(status("b").path("succeeded").asBoolean()).isFalse();
        assertThat(S3.objects.get("etcd/db")).isEqualTo(earlier);
    }

    @Test
    void aSingleBackupNeedsNoRightToList() {
        S3.refused = request -> request.method.equals("GET") && S3.objects.isEmpty();
        create("b", "{}");
        reconcile("b");
        assertThat(status("b").path("succeeded").asBoolean()).isTrue();
    }

    private void backUpHourly(Server member, int times) {
        API.apply("EtcdBackup", "b", "spec: {etcdEndpoints: ['" + member.endpoint() + "']}");
        for (int i = 0; i < times; i++) {
            now = now.plus(Duration.ofHours(1));
            reconcile("b");
        }
    }

    private void assertHeld(String... paths) {
        assertThat(status("b").path("held")).map(JsonNode::asText).containsExactly(paths);
        assertThat(status("b").path("message").asText()).contains(paths[0]);
        assertThat(API.events()).last().asString().startsWith("BackupHeld").contains(paths[0]);
        assertThat(metrics.text()).contains(ALERT);
        assertThat(files()).contains(key(paths[0]));
    }

    /** Makes the store say that the backups so far are of another cluster. */
    private static void pretendAnotherCluster() {
        String record = S3.objects.ceilingKey("etcd/db_v0_");
        S3.objects.put(record.replaceFirst("-\\w+$", "-abc"), S3.objects.remove(record));
    }

    private static void restored(String clusterId, Instant time) {
        API.apply(
                "EtcdCluster",
                "c",
                "{metadata: {annotations: {%s: '%s'}}, status: {clusterIDs: ['%s']}}"
                        .formatted(EtcdCluster.RESTORED_AT_ANNOTATION, time, clusterId));
    }

    /** Stores a file as this operator has written it earlier. */
    private static void putOwn(String key) {
        String operator =
                API.get("leases/" + Scope.LEASE).at("/metadata/uid").asText().substring(0, 8);
        S3.objects.put(key, new byte[1]);
        S3.objects.put(Holds.writerRecord(key, operator), new byte[1]);
    }

    /** The keys without the operator's records. */
    private static List<String> files() {
        return S3.objects.keySet().stream()
                .filter(key -> !key.matches(".*\\.(held|accepted|copy|(cluster|by)-\\w+)"))
                .toList();
    }

    private static boolean isListing(Request request) {
        return request.query.containsKey("prefix");
    }

    private static String key(String path) {
        return path.substring("backups/".length());
    }

    @Test
    void newBackupSurvivesFilesFromTheFuture() {
        putOwn("etcd/db_v1_2099-01-01-00:00:00");
        create("b", "{backupIntervalInSecond: 60, maxBackups: 1}");
        reconcile("b");
        assertThat(files()).containsExactlyInAnyOrder("etcd/db_v3_2030-01-02-03:04:05");
    }

    @Test
    void backupThatTheStoreDamagesDoesNotCountAndDisplacesNothing() {
        putOwn(OLD);
        S3.damage = bytes -> Arrays.copyOf(bytes, bytes.length - 1);
        create("b", "{backupIntervalInSecond: 3600, maxBackups: 1}");

        assertThat(reconcile("b")).contains(Duration.ofMinutes(1));
        assertThat(status("b").path("Reason").asText()).contains("differs from the snapshot");
        assertThat(status("b").has("lastSuccessDate")).isFalse();
        assertThat(files()).containsExactlyInAnyOrder(OLD);
        assertThat(API.events()).singleElement().asString().startsWith("BackupFailed");

        S3.damage = bytes -> bytes;
        now = now.plusSeconds(60);
        reconcile("b");
        assertThat(status("b").has("Reason")).isFalse();
        assertThat(files()).containsExactlyInAnyOrder("etcd/db_v3_2030-01-02-03:05:05");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", HOURLY})
    void failingStoreIsRetriedWithGrowingDelaysAndTheSameSnapshot(String policy) {
        S3.writeOnce = true;
        S3.refused = request -> true;
        create("b", policy);
        BackupReconciler operator = reconciler();
        Set<String> snapshots = new HashSet<>();
        for (int minutes : new int[] {1, 2, 4}) {
            assertThat(operator.reconcile(read("b"))).contains(Duration.ofMinutes(minutes));
            snapshots.addAll(List.of(directory.resolve("work").toFile().list()));
            now = now.plus(Duration.ofMinutes(minutes));
            S3.refused = request -> request.method.equals("GET") && !isListing(request);
        }
        assertThat(snapshots)
                .singleElement()
                .satisfies(name -> assertThat(directory.resolve("work").resolve(name))
                        .content(StandardCharsets.ISO_8859_1)
                        .as("the snapshot waits in encrypted form")
                        .doesNotContain("consistent_index"));
        assertThat(status("b").path("failures").asInt()).isEqualTo(3);
        assertThat(metrics.text()).contains("_failing{namespace=\"team\",name=\"b\"} 1");

        List<String> methods = new CopyOnWriteArrayList<>();
        S3.refused = request -> !methods.add(request.method);
        operator.reconcile(read("b"));
        assertThat(status("b").path("phase").asText()).isEqualTo("Succeeded");
        assertThat(methods).containsOnly("GET");
        assertThat(files()).hasSize(1);
        assertThat(directory.resolve("work")).isEmptyDirectory();
        assertThat(metrics.text()).contains("_failing{namespace=\"team\",name=\"b\"} 0");
    }

    @Test
    void singleBackupGivesUpAfterTenAttemptsAndDeletesItsSnapshot() {
        S3.refused = request -> true;
        create("b", "{}");
        BackupReconciler operator = reconciler();
        for (int attempt = 1; attempt < 10; attempt++) {
            now = now.plus(operator.reconcile(read("b")).orElseThrow());
        }
        assertThat(operator.reconcile(read("b"))).isEmpty();
        assertThat(directory.resolve("work")).isEmptyDirectory();
    }

    @Test
    void oneLockedFileDoesNotKeepTheOthers() {
        putOwn(OLD);
        putOwn(OLD.replace("2020", "2021"));
        S3.refused = request -> request.path.endsWith(OLD);
        create("b", "{backupIntervalInSecond: 3600, maxBackups: 1}");
        reconcile("b");
        assertThat(files()).containsExactlyInAnyOrder(OLD, "etcd/db_v3_2030-01-02-03:04:05");
        assertThat(metrics.text()).contains("_retention_failures_total{namespace=\"team\",name=\"b\"} 1");
    }

    @Test
    void failureToDeleteIsAWarning() {
        putOwn(OLD);
        S3.refused = request -> request.method.equals("DELETE");
        create("b", "{backupIntervalInSecond: 3600, maxBackups: 1}");
        reconcile("b");
        assertThat(status("b").path("succeeded").asBoolean()).isTrue();
        assertThat(API.events()).last().asString().startsWith("RetentionFailed: failed to delete old backups");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstToWriteToAPathKeepsIt(boolean byEarlierRelease) {
        create("older", "{backupIntervalInSecond: 60, maxBackups: 1}");
        API.apply("EtcdBackup", "older", "spec: {s3: {path: backups/elsewhere}}");
        create("writer", HOURLY);
        reconcile("older");
        reconcile("writer");
        if (byEarlierRelease) {
            API.apply("EtcdBackup", "older", "status: {ownedPath: null}");
            API.apply("EtcdBackup", "writer", "status: {ownedPath: null}");
        }
        List<String> files = files();

        now = now.plus(Duration.ofHours(1));
        API.apply("EtcdBackup", "older", "spec: {s3: {path: backups/etcd/db}}");
        reconcile("older");
        assertThat(status("older").path("Reason").asText())
                .isEqualTo("spec.s3.path: is also used by the periodic EtcdBackup team/writer; choose another path");
        assertThat(files()).containsExactlyInAnyOrderElementsOf(files);
        reconcile("writer");
        assertThat(status("writer").path("path").asText()).endsWith("04:04:05");

        API.remove("etcdbackups/writer");
        now = now.plusSeconds(60);
        reconcile("older");
        assertThat(status("older").path("path").asText()).isEqualTo("backups/etcd/db_v3_2030-01-02-04:05:05");
    }

    @Test
    void aPathIsNotKeptByABackupThatNeverWroteNorLostByAnInvalidSpec() {
        create("older", HOURLY);
        API.apply("EtcdBackup", "older", "spec: {s3: {awsSecret: absent}}");
        create("writer", HOURLY);
        reconcile("older");
        reconcile("writer");
        assertThat(files()).hasSize(1);

        API.apply("EtcdBackup", "writer", "spec: {etcdEndpoints: []}");
        API.apply("EtcdBackup", "older", "spec: {s3: {awsSecret: store}}");
        reconcile("writer");
        reconcile("older");
        assertThat(status("older").path("Reason").asText()).endsWith("team/writer; choose another path");
    }

    @Test
    void interruptedBackupIsRepeated() {
        create("b", "{}");
        EtcdBackup backup = read("b");
        API.cutOffAfter(1);
        assertThatThrownBy(() -> reconciler().reconcile(backup)).isInstanceOf(KubernetesClientException.class);
        assertThat(status("b").path("phase").asText()).isEqualTo("Running");

        API.cutOffAfter(Integer.MAX_VALUE);
        reconcile("b");
        assertThat(status("b").path("phase").asText()).isEqualTo("Succeeded");
    }

    @Test
    void waitsAMinuteForItsSecretThenFailsUntilEdited() {
        API.remove("secrets/store");
        create("b", "{}");
        assertThat(reconcile("b")).isPresent();
        assertThat(status("b").path("phase").asText()).isEqualTo("Pending");
        now = now.plusSeconds(90);
        assertThat(reconcile("b")).isEmpty();
        assertThat(status("b").path("Reason").asText()).isEqualTo("spec.s3.awsSecret: Secret store does not exist");

        API.secret("store", S3.secret());
        reconcile("b");
        assertThat(S3.objects).isEmpty();
        API.apply("EtcdBackup", "b", "spec: {backupPolicy: {timeoutInSecond: 600}}");
        reconcile("b");
        assertThat(files()).containsExactlyInAnyOrder("etcd/db");
    }

    @Test
    void authenticatesWithAPassword() throws IOException {
        try (Server guarded = SystemEtcd.start(directory.resolve("guarded"), "--bcrypt-cost=4")) {
            Etcdctl.print("--endpoints=" + guarded.endpoint(), "user", "add", "root:hunter2");
            Etcdctl.print("--endpoints=" + guarded.endpoint(), "auth", "enable");
            create("b", "{}");
            API.apply("EtcdBackup", "b", "spec: {etcdEndpoints: ['" + guarded.endpoint() + "']}");
            reconcile("b");
            assertThat(status("b").path("Reason").asText()).contains(guarded.endpoint(), "user name is empty");
            assertThat(S3.objects).isEmpty();

            API.secret("root", Map.of("username", "root", "password", "hunter2"));
            API.apply("EtcdBackup", "b", "spec: {clientAuthSecret: root}");
            reconcile("b");
            assertThat(files()).containsExactlyInAnyOrder("etcd/db");
        }
    }

    @ParameterizedTest
    @CsvSource({"'{succeeded: true}'", "'{succeeded: false, Reason: failed}'"})
    void leavesWhatCoreosOperatorFinished(String status) {
        create("b", "{}");
        API.apply("EtcdBackup", "b", "status: " + status);
        assertThat(reconcile("b")).isEmpty();
        assertThat(S3.objects).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcdEndpoints: []                            | spec.etcdEndpoints: must list
            etcdEndpoints: ['unix://socket:1']           | spec.etcdEndpoints: must list
            etcdEndpoints: one                           | spec.etcdEndpoints: must be a list
            backupPolicy: {maxBackups: -1}               | spec.backupPolicy.maxBackups: must be an integer
            backupPolicy: {backupIntervalInSecond: 1.5}  | spec.backupPolicy.backupIntervalInSecond: must be
            encryptionSecret: key                        | spec.encryptionSecret: needs backupPolicy.continuous
            backupPolicy: {acceptCluster: x}             | spec.backupPolicy.acceptCluster: must be
            clientCASecret: store                        | spec.clientTLSSecret: is required with clientCASecret
            clientTLSSecret: store                       | spec.clientTLSSecret: Secret store has no key
            """)
    void invalidSpecGetsAReasonAndOneEvent(String spec, String reason) {
        create("b", "{}");
        API.apply("EtcdBackup", "b", "spec: {" + spec + "}");
        reconcile("b");
        reconcile("b");
        assertThat(status("b").path("Reason").asText()).startsWith(reason);
        assertThat(API.events()).singleElement().asString().contains(reason);
    }

    @Test
    void clusterWideOperatorNeedsTheAnnotationInOtherNamespaces() {
        scope = new Scope("elsewhere", "operator", true);
        create("b", HOURLY);
        assertThat(reconcile("b")).isEmpty();
        assertThat(S3.objects).isEmpty();
        API.apply("EtcdBackup", "b", "metadata: {annotations: {" + Scope.ANNOTATION + ": clusterwide}}");
        reconcile("b");
        assertThat(files()).hasSize(1);
    }

    @Test
    void deletedBackupKeepsItsFilesAndLosesItsMetrics() {
        create("b", HOURLY);
        EtcdBackup backup = read("b");
        reconcile("b");
        API.remove("etcdbackups/b");
        assertThat(reconciler().reconcile(backup)).isEmpty();
        assertThat(files()).hasSize(1);
        assertThat(metrics.text()).doesNotContain("name=\"b\"");
    }

    @Test
    void continuousBackupWithoutARetentionLeavesThatOfItsArchive() throws Exception {
        create("kept", "{continuous: true}");
        create("set", "{continuous: true, retentionInSecond: 60}");
        assertThat(BackupSpec.parse(read("kept").getSpec()).continuous().retention())
                .isNull();
        assertThat(BackupSpec.parse(read("set").getSpec()).continuous().retention())
                .hasSeconds(60);
    }

    @Test
    void noDeleteReachesTheArchiver() throws Exception {
        create("b", "{continuous: true, noDelete: true}");
        assertThat(BackupSpec.parse(read("b").getSpec()).continuous().deletes()).isFalse();
    }

    @Test
    void continuousBackupSaysThatEtcdCannotServeIt() {
        create("b", "{continuous: true}");
        BackupReconciler operator = reconciler();
        Await.until(
                "the failure",
                () -> operator.reconcile(read("b")).isPresent() && status("b").has("Reason"));
        assertThat(status("b").path("Reason").asText()).contains("not a Quoin member with the feature archive");
        assertThat(S3.objects).isEmpty();

        API.apply("EtcdBackup", "b", "spec: {backupPolicy: {maxBackups: 3}}");
        assertThat(operator.reconcile(read("b"))).isEmpty();
        assertThat(status("b").path("Reason").asText()).contains("use retentionInSecond");
    }

    @Test
    void continuousBackupRunsOnlyWithThePublicKeyThatItsSecretHasNow() {
        create("b", "{continuous: true}");
        BackupReconciler operator = reconciler();
        API.apply("EtcdBackup", "b", "spec: {encryptionSecret: key}");
        operator.reconcile(read("b"));
        assertThat(status("b").path("Reason").asText()).isEqualTo("spec.encryptionSecret: Secret key does not exist");

        PrivateKeys keys = PrivateKeys.NONE;
        for (int rotation = 0; rotation < 2; rotation++) {
            keys = keys.withNewKey();
            String id = keys.ids().get(rotation);
            API.secret("key", Map.of("public-key", keys.publicText()));
            Await.until(
                    "the key",
                    () -> operator.reconcile(read("b")).isPresent()
                            && status("b").path("encryptionKey").asText().equals(id));
        }

        API.secret("key", Map.of("public-key", keys.privateText()));
        operator.reconcile(read("b"));
        assertThat(status("b").path("Reason").asText())
                .startsWith("spec.encryptionSecret: Secret key has a wrong public-key: this is a private key");
        assertThat(status("b").has("encryptionKey")).isFalse();
    }

    @Test
    void continuousBackupDoesNotContinueAnEncryptedArchiveInTheClear() {
        Manifest manifest = Manifest.of("", Timeline.of(1, "", 7)).withWriter(new Writer(1, "a", "0000000a", false));
        S3.objects.put("etcd/db/" + Manifest.NAME, manifest.encode());
        create("b", "{continuous: true}");
        BackupReconciler operator = reconciler();
        Await.until(
                "the failure",
                () -> operator.reconcile(read("b")).isPresent() && status("b").has("Reason"));
        assertThat(status("b").path("Reason").asText()).contains("is encrypted", "set spec.encryptionSecret");
    }

    @Test
    void transferEndsAtItsLimits() {
        assertThatThrownBy(() -> new Transfer(Duration.ofSeconds(-1), text -> {}).begin("uploading"))
                .hasMessageContainingAll("timed out", "while uploading");
        assertThatThrownBy(() -> new Transfer(Duration.ofDays(1), text -> {}).advance(Transfer.BYTES_MAX + 1))
                .hasMessage("the snapshot is larger than 64 GiB");
    }

    @Test
    void onlyAClusterWideOperatorSeesOtherNamespaces() {
        create("b", HOURLY);

        // The mock has no such namespace.
        assertThatThrownBy(() -> new Scope("elsewhere", "operator", false).list(API.client(), EtcdBackup.class))
                .hasMessageContaining("/namespaces/elsewhere/etcdbackups");
        assertThat(new Scope("elsewhere", "operator", true).list(API.client(), EtcdBackup.class))
                .hasSize(1);
    }

    private static void create(String name, String policy) {
        API.apply(
                "EtcdBackup",
                name,
                "spec: {etcdEndpoints: ['" + etcd.endpoint() + "'], backupPolicy: " + policy + ", "
                        + S3.spec("storageType", "etcd/db") + "}");
    }

    private Optional<Duration> reconcile(String name) {
        return reconciler().reconcile(read(name));
    }

    private static EtcdBackup read(String name) {
        return API.client()
                .resources(EtcdBackup.class)
                .inNamespace(NAMESPACE)
                .withName(name)
                .get();
    }

    private BackupReconciler reconciler() {
        Stores stores = new Stores(API.client(), directory, false);
        WorkDirectory work = new WorkDirectory(directory.resolve("work"));
        return new BackupReconciler(API.client(), scope, metrics, stores, work, () -> now);
    }

    private static JsonNode status(String name) {
        return API.get("etcdbackups/" + name).path("status");
    }
}
