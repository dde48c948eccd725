package dev.quoin.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SecretFilesTest {
    @TempDir
    Path directory;

    @Test
    void aRegularFileIsReadAnewUpToTheLimit() throws Exception {
        Path file = Files.writeString(directory.resolve("key"), "old");
        assertThat(SecretFiles.read(file, 10)).asString().isEqualTo("old");
        Files.writeString(file, "new and longer");
        assertThat(SecretFiles.read(file, 7)).asString().isEqualTo("new and");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aPipeFailsWithoutAWriterAndThenKeepsWhatWasWrittenOnce() throws Exception {
        Path pipe = directory.resolve("key");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        assertThatThrownBy(() -> SecretFiles.read(pipe, 10, Duration.ZERO)).hasMessageContaining("it is a pipe");

        Files.writeString(pipe, "secret");
        assertThat(SecretFiles.read(pipe, 10)).asString().isEqualTo("secret");
        assertThat(SecretFiles.read(pipe, 10)).asString().isEqualTo("secret");
    }
}
