package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.snapshot.DurableSnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a provider of {@link SnapshotFiles} on real files. Extend this class and implement {@link #files}. If the
 * provider does all its I/O through the disk or the next provider, extend {@link SnapshotFilesCrashContract}, which
 * includes these tests.
 */
@Timeout(120)
public abstract class SnapshotFilesContract {

    /** The temporary directory of the current test, which JUnit deletes afterwards. */
    @TempDir
    protected Path root;

    /**
     * Returns a new instance of the provider, as at the start of a member. It must read what earlier instances wrote.
     *
     * @param disk the disk that a replacement writes to
     * @param next Quoin's own provider on that disk, which a wrapper wraps
     */
    protected abstract SnapshotFiles files(Disk disk, SnapshotFiles next) throws IOException;

    final SnapshotFiles filesOn(Disk disk) throws IOException {
        return files(disk, new DurableSnapshotFiles(disk, new SystemClock()));
    }

    private SnapshotFiles files() throws IOException {
        return filesOn(new LocalDisk());
    }

    /** A wrapper that changes only one of two forms of a method fails here. */
    @ParameterizedTest(name = "{0} bytes")
    @ValueSource(ints = {0, 1, 4096, 1_000_003})
    void readsBackInBothWaysWhatWasSavedInEither(int bytes) throws IOException {
        Snapshot whole = snapshot(2, 7, bytes);
        Snapshot streamed = snapshot(2, 8, bytes);
        files().save(root, whole);
        files().save(root, streamed.metadata(), target -> {
            target.write(streamed.data(), 0, bytes / 2);
            target.write(streamed.data(), bytes / 2, bytes - bytes / 2);
        });

        for (Snapshot saved : List.of(snapshot(2, 7, bytes), streamed)) {
            assertThat(files().newest(root, marks(saved))).contains(saved);
            StoredSnapshot stored = files().newestStored(root, marks(saved)).orElseThrow();
            assertThat(stored.data().size()).isEqualTo(bytes);
            assertThat(new Snapshot(stored.metadata(), stored.data().toByteArray()))
                    .isEqualTo(saved);
        }
    }

    @Test
    void takesTheNewestWhoseIndexAndTermHaveAMark() throws IOException {
        for (int index = 10; index <= 40; index += 10) {
            files().save(root, snapshot(1 + index / 20, index));
        }
        assertThat(files().newest(root, marks(snapshot(1, 10), snapshot(2, 30), snapshot(2, 40))))
                .contains(snapshot(2, 30));
        assertThat(files().newest(root, marks(snapshot(1, 10)))).contains(snapshot(1, 10));
        assertThat(files().newest(root, List.of())).isEmpty();
        assertThat(files().newestStored(root, marks(snapshot(2, 40)))).isEmpty();
        assertThat(files().newest(root.resolve("missing"), marks(snapshot(2, 30))))
                .isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2})
    void agreesWithAListThroughRandomSavesAndPurges(long seed) throws IOException {
        Random random = new Random(seed);
        Path database = Files.writeString(root.resolve("db"), "not a snapshot file");
        List<Snapshot> all = new ArrayList<>();
        int oldest = 0;
        for (int step = 1; step <= 25; step++) {
            all.add(snapshot(1 + step / 4, 7L * step));
            files().save(root, all.get(step - 1));
            if (random.nextInt(3) == 0) {
                int keep = random.nextInt(4);
                int pinned = random.nextBoolean() ? oldest + random.nextInt(step - oldest) : step;
                files().purge(root, keep, pinned == step ? 0 : all.get(pinned).index());
                oldest = keep == 0 ? oldest : Math.max(oldest, Math.min(pinned, step - keep));
                for (int i = 0; i < step; i++) {
                    assertThat(files().newest(root, marks(all.get(i))))
                            .as(
                                    "seed %d, step %d: the snapshot at index %d",
                                    seed, step, all.get(i).index())
                            .isEqualTo(i < oldest ? Optional.empty() : Optional.of(all.get(i)));
                }
            }
        }
        assertThat(database).hasContent("not a snapshot file");
    }

    static Snapshot snapshot(long term, long index) {
        return snapshot(term, index, 3000);
    }

    private static Snapshot snapshot(long term, long index, int bytes) {
        byte[] data = new byte[bytes];
        new Random(index).nextBytes(data);
        ConfState members = new ConfState(List.of(1L, -2L), List.of(3L), List.of(4L), List.of(5L), true);
        return new Snapshot(new SnapshotMetadata(members, index, term), data);
    }

    static List<SnapshotMark> marks(Snapshot... snapshots) {
        return Arrays.stream(snapshots)
                .map(snapshot ->
                        new SnapshotMark(snapshot.index(), snapshot.metadata().term(), null))
                .toList();
    }
}
