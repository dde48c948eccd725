package dev.quoin.ctl.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code etcdutl backup} keeps of a killed member's log. */
class BackupTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitsTheEntriesAfterTheCommitIndexOnDisk(boolean withV3, @TempDir Path root) throws IOException {
        OfflineMember source = OfflineMember.at(root.resolve("source"), null);
        Files.createDirectories(source.snapDirectory());
        try (WriteAheadLog log = source.logs().create(source.walDirectory(), new byte[0])) {
            log.save(new HardState(1, 1, 1), List.of(Entry.empty(1, 1), Entry.empty(1, 2), Entry.empty(1, 3)));
            log.sync();
        }
        OfflineMember copy = OfflineMember.at(root.resolve("copy"), null);
        String[] line = {
            "backup",
            "--with-v3=" + withV3,
            "--data-dir=" + source.dataDirectory(),
            "--backup-dir=" + copy.dataDirectory()
        };
        assertThat(Etcdutl.execute(Etcdutl.commandLine(Map.of()), line)).isZero();
        try (WriteAheadLog log = copy.logs().open(copy.walDirectory(), SnapshotMark.NONE)) {
            assertThat(log.takeContent().hardState().commit()).isEqualTo(3);
        }
    }
}
