package dev.quoin.backend.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.env.fixture.FileLocks;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
    @Test
    void aRefusedOpenerInThisProcessLeavesTheLockInPlace(@TempDir Path root) throws Exception {
        Path directory = root.resolve("store");
        try (Backend first = new MvStoreFactory().open(directory)) {
            Path alias = Files.createSymbolicLink(root.resolve("alias"), directory);
            assertThatThrownBy(() -> new MvStoreFactory().open(alias)).isInstanceOf(StoreInUseException.class);

            assertThat(FileLocks.held(directory.resolve("lock"))).isTrue();
            first.sync();
        }
        new MvStoreFactory().open(directory).close();
    }
}
