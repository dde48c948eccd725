package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {
    @TempDir
    private Path directory;

    @Test
    void aRecordIsOneBoundedLineWhateverItsText() throws IOException {
        Path file = directory.resolve("audit.log");
        try (AuditFile log = AuditFile.open(file, new SetClock())) {
            log.add("a\"\n{", "Put", "k".repeat(5_000), "");
        }
        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "{\"ts\":\"2027-01-15T08:00:00Z\",\"user\":\"a\\\"\\n{\",\"action\":\"Put\",\"target\":\""
                                + "k".repeat(AuditFile.FIELD_CHARS_MAX) + "...\",\"result\":\"ok\"}");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void goesOnInANewFileAfterARename() throws IOException {
        Path file = directory.resolve("audit.log");
        try (AuditFile log = AuditFile.open(file, new SetClock())) {
            Files.move(file, directory.resolve("audit.log.1"));
            log.add("root", "UserAdd", "", "");
        }
        assertThat(Files.readString(file)).contains("UserAdd");
    }

    @Test
    void namesTheFlagForAFileThatCannotBeWritten() {
        assertThatThrownBy(() -> AuditFile.open(directory.resolve("missing/audit.log"), new SetClock()))
                .hasMessageContaining("--auth-audit-log");
    }

    @Test
    void countsTheRecordsOfFailedBatchesInALaterLine() throws Exception {
        Path file = directory.resolve("missing/audit.log");
        SetClock clock = new SetClock();
        try (AuditFile log = new AuditFile(file, clock)) {
            log.add("root", "UserAdd", "", "");
            log.writeNextBatch();
            Files.createDirectory(directory.resolve("missing"));

            log.add("root", "RoleAdd", "", "");
            clock.broken = true;
            log.writeNextBatch();
            clock.broken = false;

            log.add("root", "AuthEnable", "", "");
            log.writeNextBatch();
        }
        assertThat(Files.readString(file)).hasLineCount(2).containsSubsequence("AuthEnable", "2 records were lost");
    }
}
