package dev.quoin.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LocalDiskTest {

    @TempDir
    Path dir;

    private final LocalDisk disk = new LocalDisk();

    @Test
    void passesOverADirectoryThatItMayNotList() throws IOException {
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("-wx------"));
        try {
            assumeFalse(Files.isReadable(dir), "this user may list every directory");
            disk.createDirectories(dir.resolve("data"));
            disk.syncDirectory(dir);
            assertThatThrownBy(() -> disk.syncDirectory(dir.resolve("missing"))).isInstanceOf(IOException.class);
        } finally {
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void syncsNothingWhenItIsToldNotTo() throws IOException {
        DiskFile file = disk.create(dir.resolve("f"));
        file.close();
        assertThatThrownBy(file::sync).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() -> disk.syncDirectory(dir.resolve("none"))).isInstanceOf(NoSuchFileException.class);

        disk.sync(false);
        file.sync();
        disk.syncDirectory(dir.resolve("none"));
    }

    @Test
    void allocatesZerosAndNeverShortens() throws IOException {
        try (DiskFile file = disk.create(dir.resolve("f"))) {
            file.write(bytes("x"), 0);
            file.allocate(100);
            assertThat(file.size()).isEqualTo(100);
            file.allocate(10);
            assertThat(file.size()).isEqualTo(100);
            file.truncate(10);
            assertThat(file.size()).isEqualTo(10);
        }
        assertThat(Files.readAllBytes(dir.resolve("f"))).containsExactly('x', 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void refusesToCreateAFileThatExistsAndToOpenOneThatDoesNot() throws IOException {
        disk.create(dir.resolve("f")).close();

        assertThatThrownBy(() -> disk.create(dir.resolve("f"))).isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> disk.open(dir.resolve("g"))).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void discardsALargeFileButNotWhatAnotherNameHolds() throws IOException {
        byte[] large = new byte[(int) (2 * Deletion.PIECE_BYTES) + 1];
        Path own = Files.write(dir.resolve("own"), large);
        Path shared = Files.write(dir.resolve("shared"), large);
        Path copy = Files.createLink(dir.resolve("copy"), shared);

        disk.discard(own);
        disk.discard(own);
        disk.discard(shared);

        assertThat(disk.list(dir)).containsExactly("copy");
        assertThat(copy).hasSize(large.length);
    }

    @Test
    void discardsADirectoryWithLargeFilesAndSmall() throws IOException {
        Path store = Files.createDirectories(dir.resolve("store/below"));
        Files.write(store.resolve("large"), new byte[(int) (3 * Deletion.PIECE_BYTES)]);
        Files.write(store.resolve("small"), new byte[1]);

        disk.discard(dir.resolve("store"));

        assertThat(disk.list(dir)).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void copiesAFileThatCannotBeLinked() throws IOException {
        byte[] content = new byte[9 << 20];
        new Random(1).nextBytes(content);
        Path onAnotherFileSystem = Files.createTempFile(Path.of("/dev/shm"), "quoin-", null);
        try {
            disk.link(Files.write(onAnotherFileSystem, content), dir.resolve("second"));
        } finally {
            Files.delete(onAnotherFileSystem);
        }
        assertThat(Files.readAllBytes(dir.resolve("second"))).isEqualTo(content);
    }

    @Test
    void discardsALinkAndLeavesWhatItNames() throws IOException {
        Path elsewhere = Files.write(dir.resolve("elsewhere"), new byte[(int) (3 * Deletion.PIECE_BYTES)]);
        Path store = Files.createDirectories(dir.resolve("store"));
        Files.createSymbolicLink(store.resolve("large"), elsewhere);

        disk.discard(store);

        assertThat(store).doesNotExist();
        assertThat(elsewhere).hasSize(3 * Deletion.PIECE_BYTES);
    }

    @Test
    void theHolderOfALockMayAskForItAgain() throws IOException {
        try (DiskFile first = disk.create(dir.resolve("f"));
                DiskFile second = disk.open(dir.resolve("f"))) {
            assertThat(first.tryLock()).isTrue();
            assertThat(first.tryLock()).isTrue();
            assertThat(second.tryLock()).isFalse();
        }
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
