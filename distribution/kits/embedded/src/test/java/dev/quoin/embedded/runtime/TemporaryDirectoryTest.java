package dev.quoin.embedded.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDirectoryTest {
    @TempDir
    Path parent;

    @Test
    void deletesOnlyWhatAKilledJvmLeftBehind() throws IOException {
        Path abandoned = directory("quoin-abandoned");
        Path locked = directory("quoin-locked");
        Path foreign = directory("other");
        Path starting = directory("quoin-starting");
        Files.delete(starting.resolve("files"));
        try (FileChannel lock = FileChannel.open(locked.resolve("lock"), StandardOpenOption.WRITE)) {
            lock.lock();
            try (TemporaryDirectory first = TemporaryDirectory.create(parent, "quoin-")) {
                TemporaryDirectory.create(parent, "quoin-").close();
                assertThat(first.path()).isDirectory();
                assertThat(abandoned).doesNotExist();
            }
        }
        try (Stream<Path> left = Files.list(parent)) {
            assertThat(left).containsExactlyInAnyOrder(locked, foreign, starting);
        }
    }

    private Path directory(String name) throws IOException {
        Path root = parent.resolve(name);
        Files.createDirectories(root.resolve("files"));
        Files.createFile(root.resolve("lock"));
        return root;
    }
}
