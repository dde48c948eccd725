package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.env.fixture.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditFileTest {
    @TempDir
    private Path directory;

    @Test
    void aRecordIsOneBoundedLineWhateverItsText() throws IOException {
        Path file = directory.resolve("audit.log");
        try (AuditFile log = AuditFile.open(file, new ManualClock())) {
            log.add("a\"\n{", "Put", "k".repeat(5_000), "");
        }
        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "{\"ts\":\"2023-11-14T22:13:20Z\",\"user\":\"a\\\"\\n{\",\"action\":\"Put\",\"target\":\""
                                + "k".repeat(AuditFile.FIELD_CHARS_MAX) + "...\",\"result\":\"ok\"}");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void goesOnInANewFileAfterARename() throws IOException {
        Path file = directory.resolve("audit.log");
        try (AuditFile log = AuditFile.open(file, new ManualClock())) {
            Files.move(file, directory.resolve("audit.log.1"));
            log.add("root", "UserAdd", "", "");
        }
        assertThat(Files.readString(file)).contains("UserAdd");
    }

    @Test
    void namesTheFlagForAFileThatCannotBeWritten() {
        assertThatThrownBy(() -> AuditFile.open(directory.resolve("missing/audit.log"), new ManualClock()))
                .hasMessageContaining("--auth-audit-log");
    }

    @Test
    void countsTheRecordsOfFailedBatchesInALaterLine() throws Exception {
        Path file = directory.resolve("missing/audit.log");
        ManualClock clock = new ManualClock();
        try (AuditFile log = new AuditFile(file, clock)) {
            log.add("root", "UserAdd", "", "");
            log.writeNextBatch();
            Files.createDirectory(directory.resolve("missing"));

            log.add("root", "RoleAdd", "", "");
            clock.wallClockFails(true);
            log.writeNextBatch();
            clock.wallClockFails(false);

            log.add("root", "AuthEnable", "", "");
            log.writeNextBatch();
        }
        assertThat(Files.readString(file)).hasLineCount(2).containsSubsequence("AuthEnable", "2 records were lost");
    }

    @Test
    void longRecordsFillTheShareOfTheHeapAndFreeItWhenTheyAreWritten() throws Exception {
        Path file = directory.resolve("audit.log");
        String field = "k".repeat(AuditFile.FIELD_CHARS_MAX);
        long fitting = AuditFile.QUEUED_BYTES_MAX.getAsLong() / (128 + 5 * field.length());
        try (AuditFile log = new AuditFile(file, new ManualClock())) {
            for (long i = 0; i < fitting + 3; i++) {
                log.add(field, field, field, field, field);
            }
            log.writeNextBatch();
            Files.move(file, directory.resolve("audit.log.1"));
            log.add(field, field, field, field, field);
            log.writeNextBatch();
        }
        assertThat(Files.readAllLines(directory.resolve("audit.log.1")))
                .last()
                .asString()
                .contains("\"3 records were lost");
        assertThat(Files.readString(file)).hasLineCount(1).doesNotContain("lost");
    }

    @ParameterizedTest
    @CsvSource({"-1,0", "0,0", "10,10"})
    void aPartialWriteDamagesNoOtherRecord(int bytesAfterFirstLine, int tornBytes) throws Exception {
        Path file = directory.resolve("audit.log");
        AtomicInteger room = new AtomicInteger(line("A").length() + bytesAfterFirstLine);
        try (AuditFile log = withRoom(file, room)) {
            log.add("", "A", "", "");
            log.add("", "B", "", "");
            log.writeNextBatch();
            log.add("", "C", "", "");
            log.writeNextBatch();
            room.set(Integer.MAX_VALUE);
            log.add("", "D", "", "");
            log.writeNextBatch();
        }
        String torn = tornBytes == 0 ? "" : line("B").substring(0, tornBytes) + "\n";
        assertThat(Files.readString(file))
                .isEqualTo(line("A") + torn + line("D") + line("AuditLog").replace("ok", "2 records were lost"));
    }

    @Test
    void endsTheIncompleteLineOfAnEarlierProcess() throws Exception {
        Path file = Files.writeString(directory.resolve("audit.log"), "{\"ts");
        try (AuditFile log = new AuditFile(file, new ManualClock())) {
            log.add("", "A", "", "");
            log.writeNextBatch();
        }
        assertThat(Files.readString(file)).isEqualTo("{\"ts\n" + line("A"));
    }

    private static String line(String action) {
        return "{\"ts\":\"2023-11-14T22:13:20Z\",\"user\":\"\",\"action\":\"" + action
                + "\",\"target\":\"\",\"result\":\"ok\"}\n";
    }

    private static AuditFile withRoom(Path file, AtomicInteger room) {
        return new AuditFile(file, new ManualClock()) {
            @Override
            int writeSome(SeekableByteChannel out, ByteBuffer bytes) throws IOException {
                if (room.getAndDecrement() <= 0) {
                    throw new IOException("No space left on device");
                }
                return out.write(ByteBuffer.wrap(new byte[] {bytes.get()}));
            }
        };
    }
}
