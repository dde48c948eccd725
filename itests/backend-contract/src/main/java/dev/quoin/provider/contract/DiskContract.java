package dev.quoin.provider.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.FileLocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a provider of {@link Disk} on real files. Extend this class and implement {@link #disk}. If the provider does
 * all its I/O through the next disk, extend {@link DiskCrashContract}, which includes these tests.
 */
@Timeout(120)
public abstract class DiskContract {

    /** The temporary directory of the current test, which JUnit deletes afterwards. */
    @TempDir
    protected Path root;

    /**
     * Returns a new instance of the provider, as at the start of a member. It must read what earlier instances wrote.
     *
     * @param next the disk that a wrapper wraps
     */
    protected abstract Disk disk(Disk next) throws IOException;

    private Disk disk() throws IOException {
        return disk(new LocalDisk());
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void aFileAgreesWithAnArrayThroughRandomChangesAndRestarts(long seed) throws IOException {
        Path path = root.resolve("file");
        FileWorkload workload = new FileWorkload(seed);
        disk().create(path).close();
        for (int round = 0; round < 8; round++) {
            try (DiskFile file = disk().open(path)) {
                for (int step = 0; step < 25; step++) {
                    workload.change(file);
                    workload.checkSomeRange(file);
                }
            }
            try (DiskFile file = disk().openReadOnly(path)) {
                workload.checkAll(file);
            }
        }
    }

    @Test
    void holesReadAsZerosAlsoWhereDataWasCutOff() throws IOException {
        Path path = root.resolve("file");
        byte[] expected = new byte[200_000];
        expected[0] = 'a';
        expected[70_001] = 'z';
        try (DiskFile file = disk().create(path)) {
            file.write(text("a" + "b".repeat(9_000)), 0);
            file.truncate(1);
            file.write(text("z"), 70_001);
            file.allocate(expected.length);
            file.allocate(10);
            assertThat(FileWorkload.content(file)).isEqualTo(expected);
        }
        try (DiskFile file = disk().openReadOnly(path)) {
            assertThat(FileWorkload.content(file)).isEqualTo(expected);
        }
    }

    @Test
    void reservingSpaceChangesNoContent() throws IOException {
        Path path = root.resolve("file");
        Disk disk = disk();
        try (DiskFile file = disk.create(path)) {
            assertThat(file.tryLock()).isTrue();
            file.write(text("head"), 0);
            file.allocate(100_000);
            file.reserve(path, 4);
            file.write(text("tail"), 4);
        }
        assertThat(read(disk, path)).isEqualTo("headtail" + "\0".repeat(100_000 - 8));
        AtomicInteger writes = new AtomicInteger();
        disk.withReservedSpace(root, 1, writes::incrementAndGet);
        assertThat(writes).hasValue(1);
    }

    @Test
    void appendsBehindWhatIsThere() throws IOException {
        Path path = root.resolve("file");
        try (DiskFile file = disk().create(path)) {
            file.write(text("ab"), 0);
            WritableByteChannel end = file.appender();
            assertThat(end.write(text("cd"))).isEqualTo(2);
            assertThat(end.write(text("e"))).isEqualTo(1);
            end.close();
            assertThat(end.isOpen()).isFalse();
            assertThatThrownBy(() -> end.write(text("f"))).isInstanceOf(ClosedChannelException.class);
            file.sync();
        }
        assertThat(read(disk(), path)).isEqualTo("abcde");
    }

    /** A leader reads its WAL for a follower while it appends to it. */
    @Test
    void aSecondOpenFileReadsWhatWasSynced() throws IOException {
        Path path = root.resolve("file");
        Disk disk = disk();
        try (DiskFile writer = disk.create(path)) {
            writer.write(text("one"), 0);
            writer.sync();
            try (DiskFile reader = disk.openReadOnly(path)) {
                assertThat(FileWorkload.content(reader)).asString(UTF_8).isEqualTo("one");
                writer.write(text(" two"), 3);
                writer.sync();
                assertThat(FileWorkload.content(reader)).asString(UTF_8).isEqualTo("one two");
            }
        }
    }

    @Test
    void aSecondThreadMaySync() throws Exception {
        Path path = root.resolve("file");
        FileWorkload workload = new FileWorkload(5);
        try (DiskFile file = disk().create(path)) {
            FutureTask<Boolean> syncs = new FutureTask<>(() -> {
                for (int i = 0; i < 10; i++) {
                    file.sync();
                }
                return true;
            });
            new Thread(syncs, "contract-sync").start();
            do {
                workload.change(file);
            } while (!syncs.isDone());
            syncs.get();
        }
        try (DiskFile file = disk().openReadOnly(path)) {
            workload.checkAll(file);
        }
    }

    @Test
    void refusesToCreateAFileThatExistsAndToOpenOneThatDoesNot() throws IOException {
        Disk disk = disk();
        Path path = write(disk, "file", "content");
        Path missing = root.resolve("missing");

        assertThatThrownBy(() -> disk.create(path)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> disk.open(missing)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> disk.openReadOnly(missing)).isInstanceOf(IOException.class);

        assertThat(read(disk, path)).isEqualTo("content");
        assertThat(disk.exists(missing)).isFalse();
    }

    @Test
    void renameReplacesTheTarget() throws IOException {
        Disk disk = disk();
        Path target = write(disk, "old", "the old content");

        disk.rename(write(disk, "new", "new"), target);
        disk.syncDirectory(root);

        assertThat(disk.list(root)).containsExactly("old");
        assertThat(read(disk(), target)).isEqualTo("new");
    }

    @Test
    void aFileStaysReadableUnderEveryNewName() throws IOException {
        Disk disk = disk();
        disk.createDirectories(root.resolve("before"));
        try (DiskFile file = disk.create(root.resolve("before/temporary"))) {
            file.write(text("one"), 0);
            disk.rename(root.resolve("before/temporary"), root.resolve("before/file"));
            file.write(text(" two"), 3);
            file.sync();
        }
        disk.rename(root.resolve("before"), root.resolve("after"));
        Path file = root.resolve("after/file");
        assertThat(read(disk(), file)).isEqualTo("one two");

        disk.link(file, root.resolve("link"));
        assertThatThrownBy(() -> disk.link(file, root.resolve("link"))).isInstanceOf(IOException.class);
        disk.discard(file);
        assertThat(read(disk(), root.resolve("link"))).isEqualTo("one two");
    }

    @Test
    void deletesAndDiscardsDirectoriesWithAllTheyHold() throws IOException {
        Disk disk = disk();
        for (String name : List.of("deleted", "discarded")) {
            disk.createDirectories(root.resolve(name).resolve("below"));
            write(disk, name + "/below/file", "content");
        }
        for (int repeat = 0; repeat < 2; repeat++) {
            disk.delete(root.resolve("deleted"));
            disk.discard(root.resolve("discarded"));
        }

        assertThat(disk.exists(root.resolve("deleted"))).isFalse();
        assertThat(disk.list(root)).isEmpty();
    }

    /** The storage engines write their files without this service. */
    @Test
    void listsTheNamesOfTheFileSystemInOrder() throws IOException {
        Disk disk = disk();
        write(disk, "c", "");
        Path ofAnEngine = Files.createFile(root.resolve("b"));
        disk.createDirectories(root.resolve("a"));

        assertThat(disk.list(root)).containsExactly("a", "b", "c");
        assertThat(disk.exists(ofAnEngine)).isTrue();
        assertThat(root.resolve("a")).isDirectory();
        assertThat(root.resolve("c")).isRegularFile();
        assertThat(disk.list(root.resolve("none"))).isEmpty();
        assertThat(disk.usableBytes(root.resolve("none/at/all"))).isPositive();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void makesFilesAndDirectoriesThatOnlyTheOwnerCanRead() throws IOException {
        Disk disk = disk();
        disk.createDirectories(root.resolve("a/b"));
        Path file = write(disk, "a/b/file", "");

        assertThat(mode(root.resolve("a"))).isEqualTo("rwx------");
        assertThat(mode(root.resolve("a/b"))).isEqualTo("rwx------");
        assertThat(mode(file)).isEqualTo("rw-------");
    }

    @Test
    void locksAFileForOneHolderAtATime() throws IOException {
        Path path = write(disk(), "file", "");
        try (DiskFile first = disk().open(path);
                DiskFile second = disk().open(path)) {
            assertThat(first.tryLock()).isTrue();
            assertThat(second.tryLock()).isFalse();
        }
        try (DiskFile third = disk().open(path)) {
            assertThat(third.tryLock()).isTrue();
        }
    }

    /** On POSIX systems, a process loses its lock when it closes any descriptor of the file. */
    @Test
    void aLockExcludesOtherProcessesAlsoAfterOtherOpenersHaveClosed() throws Exception {
        Disk disk = disk();
        Path path = root.resolve("segment");
        try (DiskFile holder = disk.create(root.resolve("prepared"))) {
            assertThat(holder.tryLock()).isTrue();
            disk.rename(root.resolve("prepared"), path);
            disk.openReadOnly(path).close();
            try (DiskFile second = disk.open(path)) {
                assertThat(second.tryLock()).isFalse();
            }
            assertThat(FileLocks.held(path)).isTrue();
        }
        assertThat(FileLocks.held(path)).isFalse();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    /** Writes a new file, and syncs its content but not its name. */
    final Path write(Disk disk, String name, String content) throws IOException {
        Path path = root.resolve(name);
        try (DiskFile file = disk.create(path)) {
            file.write(text(content), 0);
            file.sync();
        }
        return path;
    }

    static String read(Disk disk, Path path) throws IOException {
        try (DiskFile file = disk.openReadOnly(path)) {
            return new String(FileWorkload.content(file), UTF_8);
        }
    }
}
