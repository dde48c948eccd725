package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.http.MockS3;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores from an archive of format 1 whose base is the fixture's snapshot, at revision 2, and whose log writes revisions 3 to 5. */
@Tag("ci")
final class PointInTimeRestoreTest extends RestoreFixture {
    private final List<ArchiveFile> files = new ArrayList<>();
    private Path folder;

    @BeforeEach
    void writeArchive() throws IOException {
        folder = Files.createDirectories(directory.resolve(NAMESPACE).resolve("archive"));
        Files.writeString(
                folder.resolve(Manifest.NAME),
                "{\"format\":1,\"clusterId\":\"7\",\"index\":" + writeTimeline(1) + ",\"completeUntil\":5000}");
    }

    /** Its keys have the timeline's number in their names. Returns its last index. */
    private long writeTimeline(int number) throws IOException {
        long index = Snapshots.describe(shared.resolve("db"), 2_000, "").last();
        ArchiveFile base = new ArchiveFile(ArchiveFile.Kind.BASE, index, index, 2, 2_000, 0, number, 0, null, "", "");
        Files.write(folder.resolve(base.name()), snapshot);
        LogBatch.Builder batch = LogBatch.newBuilder()
                .setLast(LogPoint.newBuilder().setIndex(base.last() + 3))
                .setRevision(5);
        for (int revision = 3; revision <= 5; revision++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(Keys.of("timeline" + number + "/" + revision))
                    .build();
            batch.addEntries(LogEntry.newBuilder()
                    .setTime(revision * 1_000L)
                    .setData(
                            InternalRaftRequest.newBuilder().setPut(put).build().toByteString()));
        }
        ArchiveFile segment =
                new ArchiveFile(ArchiveFile.Kind.LOG, index + 1, index + 3, 5, 5_000, 0, number, 0, null, "", "");
        Files.write(
                folder.resolve(segment.name()),
                Segments.encode(LogSegment.newBuilder()
                        .setClusterId(7)
                        .addBatches(batch)
                        .build()));
        files.addAll(List.of(base, segment));
        return segment.last();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void asksForTheTimelineOfAPointThatIsInTwoAndKeepsToItAfterARestart(int timeline) throws IOException {
        writeTimeline(2);
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, revision: 4}");
        reconcile("r");
        assertFailedWithoutChange(
                "r", "revision 4 is in the timelines 1, 2; choose one with spec.timeline (1: from revision 2 at ");

        API.apply("EtcdRestore", "r", "spec: {timeline: " + timeline + "}");
        reconcile("r");
        restartOperator();
        runToEnd("r");
        assertThat(status("r").at("/plan/backupTimeline").asInt()).isEqualTo(timeline);
        assertThat(directory.resolve(seed("r") + "/data/member/db"))
                .content(ISO_8859_1)
                .contains("timeline" + timeline + "/4");
    }

    @ParameterizedTest
    @CsvSource({"archive, latest, 5", "db, '', 2"})
    void readsOverwrittenFilesFromTheBucketsVersionsAlsoAfterARestart(String path, String time, long revision)
            throws IOException {
        try (MockS3 bucket = new MockS3()) {
            bucket.versionClock = () -> Instant.EPOCH;
            bucket.store("db", snapshot);
            for (String name : folder.toFile().list()) {
                bucket.store("archive/" + name, Files.readAllBytes(folder.resolve(name)));
            }
            bucket.versionClock = () -> now;
            bucket.objects.keySet().forEach(key -> bucket.store(key, new byte[100]));
            API.secret("store", bucket.secret());
            API.apply(
                    "EtcdRestore", "r", "spec: {" + bucket.spec("backupStorageType", path) + ", time: '" + time + "'}");
            reconcile("r");
            assertFailedWithoutChange("r", "set spec.asOf");

            API.apply("EtcdRestore", "r", "spec: {asOf: '2020-01-01T00:00:00Z'}");
            reconcile("r");
            restartOperator();
            runToEnd("r");
            assertThat(status("r").path("phase").asText()).isEqualTo("Succeeded");
            assertThat(status("r").at("/plan/backupRevision").asLong()).isEqualTo(revision);
        }
    }

    @Test
    void aRestoreThatAnEarlierOperatorHasFinishedOnlyGetsItsConditions() throws IOException {
        API.apply("EtcdRestore", "r", "status: {reason: refused}");
        assertThat(reconcile("r")).isEmpty();
        assertFailedWithoutChange("r", "refused");
    }

    @Test
    void latestOfATimelineThatBeganBehindMustBeChosen() throws IOException {
        writeTimeline(2);
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, time: latest}");
        reconcile("r");
        assertFailedWithoutChange("r", "timeline 2 may lack data of timeline 1");
    }

    @Test
    void takesThePrivateKeysFromItsSecretAndNamesTheOneThatItLacks() throws IOException {
        PrivateKeys keys = PrivateKeys.NONE.withNewKey();
        PublicKey key = PublicKey.parse(keys.publicText());
        encrypt(key);
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, time: latest}");
        reconcile("r");
        assertFailedWithoutChange("r", "private key " + key.id() + ", and spec.encryptionSecret is not set");

        PrivateKeys other = PrivateKeys.NONE.withNewKey();
        restoreWith(other.privateText());
        assertFailedWithoutChange(
                "r", "those in spec.encryptionSecret are " + other.ids().get(0));
        restoreWith(keys.publicText());
        assertFailedWithoutChange("r", "Secret keys has a wrong private-key: this is a public key");

        restoreWith(keys.withNewKey().privateText());
        restartOperator();
        runToEnd("r");
        assertThat(directory.resolve(seed("r") + "/data/member/db"))
                .content(ISO_8859_1)
                .contains("timeline1/5");
    }

    private void restoreWith(String privateKey) throws IOException {
        API.secret("keys", Map.of("private-key", privateKey));
        API.apply("EtcdRestore", "r", "spec: {encryptionSecret: keys}");
        reconcile("r");
    }

    private void encrypt(PublicKey key) throws IOException {
        for (ArchiveFile clear : files) {
            ArchiveFile file = new ArchiveFile(
                    clear.kind(),
                    clear.first(),
                    clear.last(),
                    clear.revision(),
                    clear.time(),
                    0,
                    1,
                    0,
                    null,
                    key.id(),
                    "");
            try (InputStream content = Files.newInputStream(folder.resolve(clear.name()))) {
                Files.copy(key.encrypt(file, content), folder.resolve(file.name()));
            }
            Files.delete(folder.resolve(clear.name()));
        }
    }

    @Test
    void refusesATimeThatIsInDoubtAndShowsWarningsInTheStatusAndOnceAsEvents() throws IOException {
        Timeline timeline = new Timeline(1, "", "7", writeTimeline(1), 0, 0, null, 5_000, null);
        Files.writeString(
                folder.resolve(Manifest.NAME),
                new Gson().toJson(Manifest.of("", timeline).withClockErrors(List.of(new ClockError(0, 0, 90_000)))));
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, time: '1970-01-01T00:00:04Z'}");
        reconcile("r");
        assertFailedWithoutChange("r", "may be wrong by 90 seconds");

        Files.createFile(folder.resolve(new ArchiveFile(ArchiveFile.Kind.GAP, 1, 1, 1, 1, "00000000").name()));
        API.apply("EtcdRestore", "r", "spec: {time: latest}");
        reconcile("r");
        restartOperator();
        runToEnd("r");

        String warning = status("r").at("/plan/warnings/0").asText();
        assertThat(warning).contains("files of another archive");
        assertThat(status("r").path("phase").asText()).isEqualTo("Succeeded");
        assertThat(status("r").path("message").asText()).isEqualTo("warning: " + warning);
        assertThat(API.events()).containsOnlyOnce("BackupWarning: " + warning);
    }

    @ParameterizedTest
    @CsvSource({"revision: 3, 3", "time: \"1970-01-01T00:00:04.5Z\", 4", "time: latest, 5"})
    void restoresThePointAlsoAfterARestartOfTheOperator(String point, long revision) throws IOException {
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, " + point + "}");
        reconcile("r");
        assertThat(directory.resolve("work").toFile().listFiles())
                .singleElement()
                .satisfies(file -> assertThat(file)
                        .content(StandardCharsets.ISO_8859_1)
                        .as("the export waits in encrypted form")
                        .doesNotContain("consistent_index"));
        restartOperator();
        runToEnd("r");

        assertThat(status("r").path("succeeded").asBoolean())
                .as(status("r").toString())
                .isTrue();
        Path restored = directory.resolve(seed("r") + "/data/member/db");
        assertThat(Snapshot.verify(restored, new Transfer(Duration.ofMinutes(1), text -> {}))
                        .revision())
                .isEqualTo(revision);
        assertThat(directory.resolve("work")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "revision: 6 | the last point that can be restored before it is revision 5",
                "revision: 0 | set spec.revision or spec.time",
                "timeline: 1 | spec.timeline: needs revision or time",
                "time: latest, timeline: 2 | spec.timeline can be 1",
                "asOf: noon | spec.asOf: must be a time",
                "asOf: \"2020-01-01T00:00:00Z\" | spec.asOf: needs a versioned bucket",
                "asOf: \"2020-01-01T00:00:00Z\", time: \"2021-01-01T00:00:00Z\" | spec.time: is after asOf",
                "time: noon | spec.time",
                "time: latest, revision: 3 | cannot be given together"
            })
    void leavesTheClusterAloneIfThereIsNoSuchPoint(String point, String reason) throws IOException {
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, " + point + "}");
        reconcile("r");
        assertFailedWithoutChange("r", reason);
    }
}
