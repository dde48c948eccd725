package dev.quoin.api.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
    @Test
    void aSecondCloseLeavesTheNextHoldersClaim(@TempDir Path directory) throws IOException {
        Path file = directory.toRealPath().resolve("lock");
        DirectoryLock first = DirectoryLock.tryLock(file);
        first.close();
        try (DirectoryLock second = DirectoryLock.tryLock(file)) {
            assertThat(second).isNotNull();
            first.close();
            assertThat(System.getProperties()).containsKey("dev.quoin.locked:" + file);
        }
    }
}
