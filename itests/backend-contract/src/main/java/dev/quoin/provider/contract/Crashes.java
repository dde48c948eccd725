package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.Disk;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What the crash tests share. */
final class Crashes {

    /** Tears are random, so several are tried. */
    static final List<Crash> WAYS = List.of(
            Crash.LOSE_UNSYNCED,
            Crash.KEEP_UNSYNCED,
            Crash.TEAR,
            Crash.TEAR,
            Crash.TEAR,
            Crash.TEAR,
            Crash.TEAR,
            Crash.TEAR);

    private Crashes() {}

    /** Work on a disk that may fail. */
    interface Work {
        void run(Disk disk) throws IOException;
    }

    /** A disk in memory on which the directory is durable. */
    static CrashableDisk diskWith(Path directory) throws IOException {
        CrashableDisk disk = new CrashableDisk();
        disk.createDirectories(directory);
        for (Path path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
            disk.syncDirectory(path);
        }
        return disk;
    }

    /**
     * Runs the work on a disk that fails from the given operation on.
     *
     * @return whether the work has returned without an exception
     */
    static boolean completes(Disk disk, long failing, Work work) throws IOException {
        FaultyDisk faulty = FaultyDisk.failingFrom(disk, failing);
        try {
            work.run(faulty);
            return true;
        } catch (IOException e) {
            if (!faulty.failed()) {
                throw e;
            }
            return false;
        }
    }

    /** The number of the work's operations that can fail. */
    static long operations(Disk disk, Work work) throws IOException {
        FaultyDisk counting = FaultyDisk.counting(disk);
        work.run(counting);
        assertThat(counting.operations())
                .as("the operations on the suite's disk; a provider that writes elsewhere cannot take the crash tests")
                .isPositive();
        return counting.operations();
    }

    /** Runs the work, and returns the byte in the middle of those that it has changed in the directory's files. */
    static Spot writtenBy(CrashableDisk disk, Path directory, Work work) throws IOException {
        Map<Path, byte[]> before = files(disk, directory);
        work.run(disk);
        List<Spot> changed = new ArrayList<>();
        files(disk, directory).forEach((file, bytes) -> {
            byte[] old = Arrays.copyOf(before.getOrDefault(file, new byte[0]), bytes.length);
            IntStream.range(0, bytes.length)
                    .filter(i -> bytes[i] != old[i])
                    .forEach(i -> changed.add(new Spot(file, i)));
        });
        assertThat(changed)
                .as("the bytes written to the files of %s", directory)
                .isNotEmpty();
        return changed.get(changed.size() / 2);
    }

    private static Map<Path, byte[]> files(CrashableDisk disk, Path directory) {
        Map<Path, byte[]> files = new TreeMap<>();
        for (String name : disk.list(directory)) {
            Path path = directory.resolve(name);
            try {
                files.put(path, disk.bytes(path));
            } catch (IllegalArgumentException notAFile) {
                files.putAll(files(disk, path));
            }
        }
        return files;
    }

    /** One byte of a file. */
    record Spot(Path file, int position) {
        void damage(CrashableDisk disk) {
            disk.flipBit(file, position, 3);
        }
    }
}
