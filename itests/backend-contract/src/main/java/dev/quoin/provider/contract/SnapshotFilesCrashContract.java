package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Adds crashes, failed syncs and damage to {@link SnapshotFilesContract}, for a provider that does all its I/O through
 * the disk or the next provider. The disk is then in memory. A crash loses, keeps or tears what was not synced, in
 * sectors of 512 bytes.
 */
public abstract class SnapshotFilesCrashContract extends SnapshotFilesContract {

    private static final Snapshot OLD = snapshot(1, 10);
    private static final Snapshot NEW = snapshot(2, 20);

    @Test
    void aCrashAtEveryOperationOfASaveOrPurgeLeavesAWholeSnapshot() throws IOException {
        Random random = new Random(1);
        long operations = Crashes.operations(diskWithOld(), disk -> saveAndPurge(disk, new ArrayList<>()));
        for (long failing = 0; failing <= operations; failing++) {
            CrashableDisk disk = diskWithOld();
            List<Snapshot> acknowledged = new ArrayList<>();
            Crashes.completes(disk, failing, faulty -> saveAndPurge(faulty, acknowledged));
            for (Crash crash : Crashes.WAYS) {
                CrashableDisk after = disk.crashed(crash, random);
                assertThat(newest(after).orElse(null))
                        .as("operation %d, %s", failing, crash)
                        .isIn(acknowledged.isEmpty() ? List.of(OLD, NEW) : acknowledged);
                saveAndPurge(after, new ArrayList<>());
                assertThat(newest(after))
                        .as("operation %d, %s: saved again", failing, crash)
                        .contains(NEW);
            }
        }
    }

    private void saveAndPurge(Disk disk, List<Snapshot> acknowledged) throws IOException {
        SnapshotFiles files = filesOn(disk);
        files.save(root, NEW.metadata(), target -> target.write(NEW.data()));
        acknowledged.add(NEW);
        files.purge(root, 1, NEW.index());
    }

    @Test
    void reportsAFailedSync() throws IOException {
        CrashableDisk disk = diskWithOld();
        SnapshotFiles files = filesOn(disk);
        disk.failNextSync();

        assertThatThrownBy(() -> files.save(root, NEW)).isInstanceOf(IOException.class);

        assertThat(newest(disk.crashed(Crash.LOSE_UNSYNCED, new Random(1))).orElse(null))
                .isIn(OLD, NEW);
    }

    @Test
    void setsADamagedFileAsideAndTakesTheOneBefore() throws IOException {
        CrashableDisk disk = diskWithOld();
        Crashes.writtenBy(disk, root, same -> filesOn(disk).save(root, NEW)).damage(disk);

        Optional<Snapshot> found = newest(disk);

        // The provider may have a second copy.
        if (!found.equals(Optional.of(NEW))) {
            assertThat(found).contains(OLD);
            assertThat(disk.list(root)).anyMatch(name -> name.endsWith(".broken"));
        }
    }

    private CrashableDisk diskWithOld() throws IOException {
        CrashableDisk disk = Crashes.diskWith(root);
        filesOn(disk).save(root, OLD);
        return disk;
    }

    private Optional<Snapshot> newest(Disk disk) throws IOException {
        return filesOn(disk).newest(root, marks(OLD, NEW));
    }
}
