package dev.quoin.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These operations use only portable calls, so the tests run on every system. */
final class WindowsFilesTest {
    private final List<Long> pauses = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void waitsForAProgramThatBrieflyHoldsTheFile() throws IOException {
        assertThat(failing(3, new FileSystemException("file", null, "sharing violation")))
                .isEqualTo("done");
        assertThat(pauses).containsExactly(1_000_000L, 2_000_000L, 4_000_000L);
    }

    @Test
    void givesUpOnAFileThatStaysInUse() {
        IOException denied = new AccessDeniedException("file");
        assertThatThrownBy(() -> failing(WindowsFiles.ATTEMPTS_MAX, denied)).isSameAs(denied);
        assertThat(pauses).hasSize(WindowsFiles.ATTEMPTS_MAX - 1);
    }

    @Test
    void doesNotWaitForAMissingFile() {
        assertThatThrownBy(() -> failing(1, new NoSuchFileException("file"))).isInstanceOf(NoSuchFileException.class);
        assertThat(pauses).isEmpty();
    }

    @Test
    void aDirectoryReplacesOnlyAnEmptyOne() throws IOException {
        Path from = Files.createDirectory(directory.resolve("from"));
        Path to = Files.createDirectory(directory.resolve("to"));
        Files.writeString(from.resolve("file"), "data");
        WindowsFiles.rename(from, to);

        Files.createDirectory(from);
        assertThatThrownBy(() -> WindowsFiles.rename(from, to)).isInstanceOf(DirectoryNotEmptyException.class);
        assertThat(to.resolve("file")).hasContent("data");
    }

    @Test
    void aLogIsNotOpenBetweenWrites() throws IOException {
        Path log = directory.resolve("log");
        try (OutputStream out = WindowsFiles.append(log)) {
            out.write('a');
            out.write('b');
            WindowsFiles.rename(log, directory.resolve("old"));
            out.write('c');
        }
        assertThat(directory.resolve("old")).hasContent("ab");
        assertThat(log).hasContent("c");
    }

    private String failing(int times, IOException failure) throws IOException {
        return WindowsFiles.retry(
                () -> {
                    if (pauses.size() < times) {
                        throw failure;
                    }
                    return "done";
                },
                pauses::add);
    }
}
