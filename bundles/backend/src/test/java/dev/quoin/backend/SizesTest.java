package dev.quoin.backend;

import static dev.quoin.backend.Transactions.revision;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.Pairs;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size in use and the total size, against sums over sorted maps. The engines here report no sizes of their own. */
@Timeout(60)
class SizesTest extends ThreeEngines {
    private static final byte[] RECORD = "sizes".getBytes(UTF_8);
    private static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.META, Bucket.LEASE, Bucket.LOCAL);
    private static final int REVISION_BYTES = 17;

    private final Pairs oracle = new Pairs();
    private long lastRevision;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void areExactAcrossRestartsSwitchesAndDefragmentations(long seed) throws Exception {
        Random random = new Random(seed);
        xodus.valueBytesMax = 100;
        ActiveStore active = active(new LocalDisk(), "");
        StateStore store = active.open(root);
        long total = 0;
        for (int step = 0; step < 300; step++) {
            write(store, random);
            total = Math.max(total, inUse());
            int event = random.nextInt(30);
            if (event == 0 && store.durable()) {
                store.close();
                store = active.open(root);
            } else if (event == 1) {
                store.defragment(Long.MAX_VALUE, pairs -> {});
                total = inUse();
            } else if (event == 2) {
                store.checkpointBy(watcher -> {});
                String next = Map.of("xodus", "other", "other", "memory").getOrDefault(store.engine(), "xodus");
                active.switchTo(next, null, progress -> {}).await();
                total = inUse();
            }
            assertThat(store.sizeInUse()).as("step %d", step).isEqualTo(inUse());
            assertThat(store.totalSize()).as("step %d", step).isEqualTo(total);
        }
        try (BackendSnapshot pinned = store.pin()) {
            assertThat(pinned.count(Bucket.LOCAL)).isEqualTo(oracle.count(Bucket.LOCAL));
            assertThat(pinned.get(Bucket.LOCAL, RECORD)).isNull();
        }
        store.close();
    }

    @Test
    void theTotalSizeKeepsWhatIsWrittenDuringOneCompaction() throws Exception {
        try (StateStore store = active(new LocalDisk(), "").open(root)) {
            writeAndSchedule(store, 1);
            writeAndSchedule(store, 0);
            long highest = store.sizeInUse();

            finish(store, 1);

            assertThat(store.sizeInUse()).isLessThan(highest);
            assertThat(store.totalSize()).isEqualTo(highest);
        }
    }

    @Test
    void theTotalSizeForgetsWhatLaggingCompactionsHadNotDeletedYet() throws Exception {
        try (StateStore store = active(new LocalDisk(), "").open(root)) {
            writeAndSchedule(store, 1);
            long before = store.totalSize();
            for (int revision = 2; revision <= 10; revision++) {
                writeAndSchedule(store, revision);
            }
            assertThat(store.totalSize()).isEqualTo(store.sizeInUse());

            finish(store, 1);
            finish(store, 10);
            assertThat(store.totalSize()).isEqualTo(before);

            writeAndSchedule(store, 0);
            writeAndSchedule(store, 12);
            long highest = store.sizeInUse();
            finish(store, 12);
            assertThat(store.totalSize()).as("after the lag").isEqualTo(highest).isGreaterThan(before);
        }
    }

    /** Appends a revision, and schedules a compaction unless that is 0. */
    private void writeAndSchedule(StateStore store, long compaction) throws BackendException {
        StoreTxn txn = store.begin();
        txn.append(Bucket.KEY, revision(++lastRevision), new byte[1_000]);
        if (compaction > 0) {
            txn.put(Bucket.META, StoreSchema.SCHEDULED_COMPACTION.getBytes(UTF_8), revision(compaction));
        }
        txn.end();
        store.commit(Durability.BUFFERED);
    }

    private static void finish(StateStore store, long compaction) throws BackendException {
        StoreTxn txn = store.begin();
        for (long deleted = 1; deleted <= compaction; deleted++) {
            txn.delete(Bucket.KEY, revision(deleted));
        }
        txn.put(Bucket.META, StoreSchema.FINISHED_COMPACTION.getBytes(UTF_8), revision(compaction));
        txn.end();
        store.commit(Durability.BUFFERED);
    }

    private void write(StateStore store, Random random) throws BackendException {
        StoreTxn txn = store.begin();
        for (int i = random.nextInt(8); i > 0; i--) {
            Bucket bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
            byte[] value = new byte[random.nextInt(3) * random.nextInt(200)];
            byte[] key = revision(random.nextInt(bucket == Bucket.KEY ? (int) lastRevision + 1 : 8));
            if (random.nextBoolean()) {
                txn.delete(bucket, key);
                oracle.of(bucket).remove(key);
            } else if (bucket == Bucket.KEY) {
                lastRevision++;
                txn.append(bucket, revision(lastRevision), value);
                oracle.of(bucket).put(revision(lastRevision), value);
            } else {
                txn.put(bucket, key, value);
                oracle.of(bucket).put(key, value);
            }
        }
        txn.end();
        store.commit(Durability.BUFFERED);
    }

    private long inUse() {
        return BUCKETS.stream()
                .filter(Bucket::inImages)
                .flatMap(bucket -> oracle.of(bucket).entrySet().stream())
                .mapToLong(pair -> pair.getKey().length + pair.getValue().length)
                .sum();
    }

    @Test
    void areCountedInAStoreOfAnEarlierRelease() throws Exception {
        assertInUseAfter(stored -> stored.of(Bucket.LOCAL).remove(RECORD), 2 * (REVISION_BYTES + 100));
    }

    @Test
    void areCountedAgainIfTheirRecordIsDamaged() throws Exception {
        assertInUseAfter(
                stored -> Objects.requireNonNull(stored.of(Bucket.LOCAL).get(RECORD))[15] ^= 1,
                2 * (REVISION_BYTES + 100));
    }

    @Test
    void areCountedAgainAfterAnEarlierReleaseHasReplacedARevision() throws Exception {
        assertInUseAfter(
                stored -> {
                    stored.of(Bucket.KEY).remove(revision(2));
                    stored.of(Bucket.KEY).put(revision(4), RecordChecksum.add(Bucket.KEY, revision(4), new byte[7]));
                },
                2 * REVISION_BYTES + 107);
    }

    private void assertInUseAfter(Consumer<Pairs> change, long bytes) throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        try (StateStore store = active.open(root)) {
            writeThreeAndDeleteOne(store);
        }
        // An earlier release deletes this file.
        Files.delete(root.resolve("backend/xodus-1.synced"));
        change.accept(xodus.stored(root.resolve("backend/xodus-1")));
        try (StateStore store = active.open(root)) {
            assertThat(store.sizeInUse()).isEqualTo(bytes);
            assertThat(store.totalSize()).isEqualTo(bytes);
        }
    }

    @Test
    void theFilesOfAnotherMemberDoNotBringItsTotalSize() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        StateStore before = active.open(root);
        writeThreeAndDeleteOne(before);
        assertThat(before.totalSize()).isEqualTo(3 * (REVISION_BYTES + 100));
        Path files = Files.createDirectory(root.resolve("received"));
        try (BackendSnapshot pinned = before.pin()) {
            Objects.requireNonNull(pinned.files())
                    .forEach((name, size, in) -> Files.copy(Channels.newInputStream(in), files.resolve(name)));
        }
        try (StateStore next = active.openNext(root, new CopiedFiles(files, "" + before.fileFormat()))) {
            active.activate(next);
            before.close();
            assertThat(next.totalSize()).isEqualTo(next.sizeInUse()).isEqualTo(2 * (REVISION_BYTES + 100));
        }
        try (StateStore again = active.open(root)) {
            assertThat(again.totalSize()).isEqualTo(2 * (REVISION_BYTES + 100));
        }
    }

    private static void writeThreeAndDeleteOne(StateStore store) throws BackendException {
        StoreTxn txn = store.begin();
        for (int main = 1; main <= 3; main++) {
            txn.append(Bucket.KEY, revision(main), new byte[100]);
        }
        txn.end();
        store.commit(Durability.BUFFERED);
        txn = store.begin();
        txn.delete(Bucket.KEY, revision(1));
        txn.end();
        store.commit(Durability.BUFFERED);
    }
}
