package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.LogWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Crashes a machine under a write-ahead log, and checks what the log then holds. */
final class LogCrashes {

    private static final int STEPS = 30;

    /** Starts the providers on a disk. */
    interface Providers {
        WriteAheadLogs on(Disk disk) throws IOException;
    }

    private final Path root;
    private final Path directory;
    private final Providers providers;

    LogCrashes(Path root, Providers providers) {
        this.root = root;
        this.directory = root.resolve("wal");
        this.providers = providers;
    }

    void atEveryOperation(long seed) throws IOException {
        long operations = operations(seed);
        for (long failing = 0; failing <= operations; failing++) {
            CrashableDisk disk = diskWithLog();
            LogWorkload workload = new LogWorkload(seed, STEPS);
            Crashes.completes(disk, failing, faulty -> run(workload, faulty));
            for (int way = 0; way < Crashes.WAYS.size(); way++) {
                Crash crash = Crashes.WAYS.get(way);
                CrashableDisk after = disk.crashed(crash, new Random(seed * 1000 + way));
                check(workload, after, "seed " + seed + ", operation " + failing + ", " + crash + " " + way);
            }
        }
    }

    void whileTheLogIsOpenedAfterACrash(long seed) throws IOException {
        long operations = operations(seed);
        Random random = new Random(seed);
        for (int run = 0; run < 60; run++) {
            CrashableDisk disk = diskWithLog();
            LogWorkload workload = new LogWorkload(seed, STEPS);
            Crashes.completes(disk, random.nextInt((int) operations + 1), faulty -> run(workload, faulty));
            CrashableDisk first = disk.crashed(Crash.TEAR, random);
            for (int failing = 0; failing < 12; failing++) {
                CrashableDisk second = first.crashed(Crash.KEEP_UNSYNCED, random);
                Crashes.completes(second, failing, this::reopen);
                check(
                        workload,
                        second.crashed(Crash.TEAR, random),
                        "seed " + seed + ", run " + run + ", operation " + failing);
            }
        }
    }

    void whileTheLogIsCreated() throws IOException {
        Random random = new Random(7);
        long operations = Crashes.operations(Crashes.diskWith(root), this::create);
        for (long failing = 0; failing <= operations; failing++) {
            CrashableDisk disk = Crashes.diskWith(root);
            boolean created = Crashes.completes(disk, failing, this::create);
            for (Crash crash : Crashes.WAYS) {
                CrashableDisk after = disk.crashed(crash, random);
                if (!providers.on(after).exists(directory)) {
                    assertThat(created)
                            .as("operation %d, %s: the lost log had been created", failing, crash)
                            .isFalse();
                    create(after);
                }
                assertThat(reopen(after).metadata()).isEqualTo(WalContract.metadata());
            }
        }
    }

    /** The next process reads from the kernel's memory what is not on the disk, and must not build on it. */
    void afterAFailedSync() throws IOException {
        Random random = new Random(3);
        CrashableDisk disk = diskWithLog();
        List<Entry> unsynced = List.of(LogWorkload.entry(1, 1, 1200, random));
        try (WriteAheadLog log = providers.on(disk).open(directory, SnapshotMark.NONE)) {
            disk.failNextSync();
            assertThatThrownBy(() -> log.save(WalContract.state(1, 0), unsynced))
                    .isInstanceOf(IOException.class);
        }
        CrashableDisk restarted = disk.crashed(Crash.KEEP_UNSYNCED, random);
        LogWorkload.State found = LogWorkload.State.of(reopen(restarted));
        assertThat(found.entries()).isSubsetOf(unsynced);
        List<Entry> expected = append(restarted, found);

        assertThat(reopen(restarted.crashed(Crash.LOSE_UNSYNCED, random)).entries())
                .isEqualTo(expected);
    }

    private void check(LogWorkload workload, CrashableDisk disk, String context) {
        try {
            LogWorkload.State found = LogWorkload.State.of(reopen(disk));
            assertThat(workload.explains(found))
                    .as("%s: the log lacks what was acknowledged, or has what was not saved: %s", context, found)
                    .isTrue();
            List<Entry> expected = append(disk, found);
            assertThat(reopen(disk).entries()).as(context).isEqualTo(expected);
        } catch (IOException e) {
            throw new AssertionError(context + ": a crash alone must not make a log unusable", e);
        }
    }

    /** Adds an entry, and returns all that the log must then hold. */
    private List<Entry> append(Disk disk, LogWorkload.State found) throws IOException {
        long term = found.hardState().term() + 1;
        Entry next = WalContract.entry(term, found.entries().size() + 1L, "after the crash");
        try (WriteAheadLog log = providers.on(disk).open(directory, SnapshotMark.NONE)) {
            log.save(WalContract.state(term, found.hardState().commit()), List.of(next));
        }
        List<Entry> expected = new ArrayList<>(found.entries());
        expected.add(next);
        return expected;
    }

    private long operations(long seed) throws IOException {
        return Crashes.operations(diskWithLog(), disk -> run(new LogWorkload(seed, STEPS), disk));
    }

    private CrashableDisk diskWithLog() throws IOException {
        CrashableDisk disk = Crashes.diskWith(root);
        create(disk);
        return disk;
    }

    private void create(Disk disk) throws IOException {
        providers.on(disk).create(directory, WalContract.metadata()).close();
    }

    private void run(LogWorkload workload, Disk disk) throws IOException {
        try (WriteAheadLog log = providers.on(disk).open(directory, SnapshotMark.NONE)) {
            workload.run(log);
        }
    }

    private LogContent reopen(Disk disk) throws IOException {
        try (WriteAheadLog log = providers.on(disk).open(directory, SnapshotMark.NONE)) {
            return log.takeContent();
        }
    }
}
