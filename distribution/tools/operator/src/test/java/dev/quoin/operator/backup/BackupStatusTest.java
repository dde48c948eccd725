package dev.quoin.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.store.Point;
import dev.quoin.operator.storage.Snapshot;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The conditions and the deadline that follow from a backup's status. */
final class BackupStatusTest {
    private static final BackupRun.Saved SAVED = new BackupRun.Saved(
            "p",
            new SnapshotSource.Taken(new Snapshot(Path.of("p"), 1, "", 1, ""), "3.5.33", "a"),
            new Holds.Summary(List.of(), 0),
            null);

    private BackupStatus status = BackupStatus.EMPTY;
    private Instant now = Instant.EPOCH;

    @Test
    void aResultHoldsDuringTheNextAttemptUnlessTheSpecHasChanged() {
        assertThat(show(status.started(1, now))).isEmpty();
        assertThat(show(status.saved(SAVED, now))).containsExactly("Ready since 2");
        assertThat(show(status.started(1, now))).containsExactly("Ready since 2");
        assertThat(show(status.started(2, now))).isEmpty();
        assertThat(show(status.progress(BackupStatus.RUNNING, "uploading"))).isEmpty();
        assertThat(show(status.failed("refused", true, 2, now))).containsExactly("Failed since 6");
        assertThat(show(status.started(2, now))).containsExactly("Failed since 6");
        assertThat(status.conditions().get(1).getMessage()).isEqualTo("refused");
        assertThat(show(status.started(3, now))).isEmpty();
    }

    @Test
    void aContinuousBackupIsReadyFromItsFirstBaseAndSoonOverdue() throws Exception {
        BackupSpec spec = BackupSpec.parse(new ObjectMapper().readTree("""
                {"etcdEndpoints": ["c:2379"], "backupPolicy": {"continuous": true, "backupIntervalInSecond": 86400},
                 "storageType": "Volume", "volume": {"path": "p"}}"""));
        assertThat(show(archiving(null, ""))).isEmpty();
        assertThat(spec.deadline(status, Instant.EPOCH)).isEqualTo(Instant.ofEpochSecond(3600));
        assertThat(show(archiving(new Point(1, 1, 7_000), ""))).containsExactly("Ready since 2");
        assertThat(spec.deadline(status, Instant.EPOCH)).isEqualTo(Instant.ofEpochSecond(307));
        assertThat(show(archiving(null, "refused"))).containsExactly("Failed since 3");
    }

    private BackupStatus archiving(Point newest, String problem) {
        return status.archiving(new Archiver.State(newest, 0, 0, 0, 0, problem), "p", 1, null);
    }

    /** Takes the next status a second later, and returns the conditions that hold. */
    private List<String> show(BackupStatus next) {
        now = now.plusSeconds(1);
        status = next.withConditions(now);
        return status.conditions().stream()
                .filter(it -> it.getStatus().equals("True"))
                .map(it -> it.getType() + " since "
                        + Instant.parse(it.getLastTransitionTime()).getEpochSecond())
                .toList();
    }
}
