package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Adds crashes and failed syncs to {@link DiskContract}, for a provider that does all its I/O through the next disk.
 * That disk is then in memory. A crash loses, keeps or tears what was not synced, in sectors of 512 bytes.
 */
public abstract class DiskCrashContract extends DiskContract {

    /** A provider that rewrites a whole block for a small write must not put the block's synced bytes at risk. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void syncedBytesSurviveACrashWhileOthersAreWritten(long seed) throws IOException {
        Random random = new Random(seed);
        CrashableDisk below = Crashes.diskWith(root);
        Disk disk = disk(below);
        Path path = root.resolve("file");
        FileWorkload workload = new FileWorkload(seed);
        try (DiskFile file = disk.create(path)) {
            workload.sync(file);
            disk.syncDirectory(root);
            for (int step = 0; step < 30; step++) {
                workload.change(file);
                if (random.nextInt(3) == 0) {
                    workload.sync(file);
                }
                for (Crash crash : Crash.values()) {
                    try (DiskFile left = disk(below.crashed(crash, random)).openReadOnly(path)) {
                        workload.checkDurable(left, crash);
                    }
                }
            }
        }
    }

    @Test
    void replacingAFileLeavesTheOldOrTheNewAfterACrashAtEveryOperation() throws IOException {
        Random random = new Random(1);
        Path path = root.resolve("state");
        String old = "old".repeat(500);
        String next = "next".repeat(700);
        boolean done = false;
        for (int failing = 0; !done; failing++) {
            CrashableDisk below = Crashes.diskWith(root);
            replace(disk(below), path, old);
            done = Crashes.completes(below, failing, faulty -> replace(disk(faulty), path, next));
            for (Crash crash : Crashes.WAYS) {
                assertThat(read(disk(below.crashed(crash, random)), path))
                        .as("operation %d, %s", failing, crash)
                        .isIn(done ? List.of(next) : List.of(old, next));
            }
        }
    }

    private void replace(Disk disk, Path path, String content) throws IOException {
        disk.rename(write(disk, "temporary", content), path);
        disk.syncDirectory(root);
    }

    @Test
    void linksAndDeletionsAreDurableOnceTheDirectoryIsSynced() throws IOException {
        CrashableDisk below = Crashes.diskWith(root);
        Disk disk = disk(below);
        Path first = write(disk, "first", "content");
        disk.syncDirectory(root);
        disk.link(first, root.resolve("second"));
        disk.delete(first);
        disk.syncDirectory(root);

        Disk after = disk(below.crashed(Crash.LOSE_UNSYNCED, new Random(1)));

        assertThat(after.list(root)).containsExactly("second");
        assertThat(read(after, root.resolve("second"))).isEqualTo("content");
    }

    @Test
    void reportsAFailedSyncAndDoesNotRepeatIt() throws IOException {
        CrashableDisk below = Crashes.diskWith(root);
        try (DiskFile file = disk(below).create(root.resolve("file"))) {
            file.write(text("content"), 0);
            below.failNextSync();
            assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
        }
    }

    /** Quoin's WAL must be able to tell a torn end from damage by what it reads from this disk. */
    @Test
    void quoinsWalOnThisDiskLosesNothingInACrashAtEveryOperation() throws IOException {
        LogCrashes crashes = new LogCrashes(root, below -> WalContract.quoins(disk(below)));
        crashes.atEveryOperation(1);
        crashes.afterAFailedSync();
    }
}
