package dev.quoin.operator.restore;

import static dev.quoin.operator.fixture.MockApiServer.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.client.Keys;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores from an archive of format 1 whose base is the fixture's snapshot, at revision 2, and whose log writes revisions 3 to 5. */
final class PointInTimeRestoreTest extends RestoreFixture {

    @BeforeEach
    void writeArchive() throws IOException {
        Path folder = Files.createDirectories(directory.resolve(NAMESPACE).resolve("archive"));
        ArchiveFile base = Snapshots.describe(shared.resolve("db"), 2_000, "");
        Files.write(folder.resolve(base.name()), snapshot);
        LogBatch.Builder batch = LogBatch.newBuilder()
                .setLast(LogPoint.newBuilder().setIndex(base.last() + 3))
                .setRevision(5);
        for (int revision = 3; revision <= 5; revision++) {
            PutRequest put =
                    PutRequest.newBuilder().setKey(Keys.of("k" + revision)).build();
            batch.addEntries(LogEntry.newBuilder()
                    .setTime(revision * 1_000L)
                    .setData(
                            InternalRaftRequest.newBuilder().setPut(put).build().toByteString()));
        }
        ArchiveFile segment = new ArchiveFile(ArchiveFile.Kind.LOG, base.last() + 1, base.last() + 3, 5, 5_000, "");
        Files.write(
                folder.resolve(segment.name()),
                Segments.encode(LogSegment.newBuilder()
                        .setClusterId(7)
                        .addBatches(batch)
                        .build()));
        Files.writeString(
                folder.resolve(Manifest.NAME),
                "{\"format\":1,\"clusterId\":\"7\",\"index\":" + segment.last() + ",\"completeUntil\":5000}");
    }

    @ParameterizedTest
    @CsvSource({"revision: 3, 3", "time: \"1970-01-01T00:00:04.5Z\", 4", "time: latest, 5"})
    void restoresThePointAlsoAfterARestartOfTheOperator(String point, long revision) throws IOException {
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, " + point + "}");
        reconcile("r");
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
                "time: noon | spec.time",
                "time: latest, revision: 3 | cannot be given together"
            })
    void leavesTheClusterAloneIfThereIsNoSuchPoint(String point, String reason) throws IOException {
        API.apply("EtcdRestore", "r", "spec: {volume: {path: archive}, " + point + "}");
        reconcile("r");
        assertFailedWithoutChange("r", reason);
    }
}
