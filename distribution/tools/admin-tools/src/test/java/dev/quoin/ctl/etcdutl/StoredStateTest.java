package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.ctl.offline.OfflineMember;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredStateTest {

    @TempDir
    private Path data;

    @Test
    void aCheckpointThatEtcdutlWroteIsRefusedOnceAValueHasChanged() throws Exception {
        OfflineMember member = OfflineMember.at(data, null);
        Path checkpoint = write(member, member.checkpoint(0));
        try (StoredState state = StoredState.ofCheckpoint(member.images(), checkpoint)) {
            assertThat(Schema.text(state.database(), "name")).isEqualTo("a value");
        }
        Files.writeString(
                checkpoint, Files.readString(checkpoint, ISO_8859_1).replace("a value", "a valuE"), ISO_8859_1);
        assertThatThrownBy(() -> StoredState.ofCheckpoint(member.images(), checkpoint))
                .hasMessageContaining("does not match the SHA-256")
                .hasMessageContaining("Start the member once");
        assertThatThrownBy(() -> new ReportOptions().open(checkpoint, warning -> {}))
                .hasMessageContaining("does not match the SHA-256");
    }

    @Test
    void etcdsDatabaseGetsNoChecksum() throws Exception {
        OfflineMember member = OfflineMember.at(data, null);
        assertThat(Files.size(write(member, Databases.etcdFile(member))) % 4096).isZero();
    }

    private static Path write(OfflineMember member, Path file) throws Exception {
        Files.createDirectories(file.getParent());
        EditedDatabase edited = new EditedDatabase(null);
        edited.putMeta("name", "a value".getBytes(ISO_8859_1));
        Databases.replace(member, file, null, edited, Progress.hidden());
        return file;
    }
}
