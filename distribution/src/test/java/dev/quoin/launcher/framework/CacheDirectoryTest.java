package dev.quoin.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class CacheDirectoryTest {
    @TempDir
    Path parent;

    @Test
    void isRemovedWhenClosed() throws IOException {
        CacheDirectory cache = CacheDirectory.create(parent);
        Files.createDirectories(cache.framework().toPath().resolve("bundle1"));
        cache.close();
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void leavesAloneWhatIsInUse() throws IOException {
        try (CacheDirectory first = CacheDirectory.create(parent);
                CacheDirectory second = CacheDirectory.create(parent)) {
            assertThat(first.framework().getParentFile()).exists();
            assertThat(second.framework()).isNotEqualTo(first.framework());
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void opensNoPipeAndFollowsNoLink() throws Exception {
        Path pipe = Files.createDirectory(parent.resolve("quoin-cache-1")).resolve("lock");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Path elsewhere = Files.createDirectory(parent.resolve("elsewhere"));
        Path file = Files.createFile(elsewhere.resolve("lock"));
        Path linkedDirectory = Files.createSymbolicLink(parent.resolve("quoin-cache-2"), elsewhere);
        Path linkedLock = Files.createSymbolicLink(
                Files.createDirectory(parent.resolve("quoin-cache-3")).resolve("lock"), file);

        CacheDirectory.create(parent).close();
        assertThat(List.of(pipe, file, linkedDirectory, linkedLock)).allMatch(Files::exists);
    }

    @Test
    void leavesAloneWhatBelongsToAnotherUser() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        Path foreign = Files.createDirectory(parent.resolve("quoin-cache-1"));
        Path lock = Files.createFile(foreign.resolve("lock"));
        Files.setAttribute(foreign, "unix:uid", 65534);

        CacheDirectory.create(parent).close();
        assertThat(lock).exists();
    }

    @Test
    void removesWhatAKilledProcessLeft() throws IOException {
        Path left = Files.createDirectory(parent.resolve("quoin-cache-1"));
        Files.createFile(left.resolve("lock"));
        Path other = Files.createDirectory(parent.resolve("something-else"));
        try (CacheDirectory cache = CacheDirectory.create(parent)) {
            assertThat(left).doesNotExist();
            assertThat(other).exists();
            assertThat(cache.framework().getParentFile()).exists();
        }
    }
}
