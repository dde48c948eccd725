package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.mvcc.SmallStores;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.server.snapshot.State;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member has applied 100 entries, each a put, and was closed. */
class KeptIndexTest {

    private static final DataDirectory DIRECTORY = DataDirectory.of(Path.of("/a"), "");
    private static final MvccOptions OPTIONS = new MvccOptions(1000, 0, 1, false);
    private static final int KEYS = 100;

    private final CrashableDisk disk = new CrashableDisk();
    private final MapStore store = new MapStore();
    private final Counted stores = new Counted();
    private final ManualClock clock = new ManualClock();
    private boolean damaged;

    @BeforeEach
    void closeAMember() throws Exception {
        disk.createDirectories(DIRECTORY.snap());
        KeptIndex index = of("one");
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            for (int i = 0; i < KEYS; i++) {
                put(keyValues, i);
            }
            saver(index, keyValues).stop(true);
        }
        assertThat(stores.byIndex).isZero();
    }

    @Test
    void theNextMemberOfTheProcessReadsNoRecordsOnce() throws Exception {
        assertHolds(of("one"), 1);
        assertHolds(of("one"), 1);
    }

    @Test
    void anotherProcessReadsTheRecordsOfASmallStore() throws Exception {
        assertHolds(of("two"), 0);
        assertThat(disk.exists(DIRECTORY.keptIndex())).isFalse();
    }

    @Test
    void everyProcessUsesTheIndexOfALargeStoreAndAddsTheNewerRecords() throws Exception {
        store.pretendSize(KeptIndex.LARGE_STORE_BYTES.get());
        KeptIndex index = of("two");
        try (MvccStore killed = index.open(store, OPTIONS)) {
            assertThat(index.unverified()).isTrue();
            put(killed, KEYS);
        }
        try (MvccStore keyValues = of("three").open(store, OPTIONS)) {
            assertThat(stores.byIndex).isEqualTo(2);
            assertThat(keyValues
                            .range(key(KEYS), null, 0, 0, RangeContent.COUNT)
                            .count())
                    .isOne();
        }
    }

    /** A restore, a checkpoint and a snapshot from etcd all come as images. */
    @Test
    void aStoreThatWasFilledFromAnImageIsRead() throws Exception {
        MapStore rebuilt = new MapStore();
        ImageImport.copy(store.pin(), rebuilt);
        rebuilt.pretendSize(KeptIndex.LARGE_STORE_BYTES.get());
        of("one").open(rebuilt, OPTIONS).close();
        assertThat(stores.byIndex).isZero();
        assertThat(disk.exists(DIRECTORY.keptIndex())).isFalse();
    }

    @Test
    void aStoreWithTheIdOfAnotherFileIsRead() throws Exception {
        DataDirectory leader = DataDirectory.of(Path.of("/leader"), "");
        disk.createDirectories(leader.snap());
        KeptIndex other = new KeptIndex(stores, leader, disk, "one");
        try (MvccStore keyValues = other.open(store, OPTIONS)) {
            saver(other, keyValues).stop(true);
        }
        assertHolds(of("one"), 0);
    }

    @Test
    void aLargeStoreIsSavedAfterGrowthAndCompactionUntilDamageIsFound() throws Exception {
        KeptIndex index = of("two");
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            IndexSaver saver = saver(index, keyValues);
            assertThat(saves(saver)).isFalse();
            for (int size = 1; size <= 2; size++) {
                store.pretendSize((long) size * KeptIndex.LARGE_STORE_BYTES.get());
                assertThat(saves(saver)).isTrue();
                put(keyValues, 0);
                assertThat(saves(saver)).isFalse();
            }
            StoreTxn txn = store.begin();
            var compacted = keyValues.compact(txn, KEYS);
            txn.end();
            compacted.toCompletableFuture().join();
            assertThat(saves(saver)).isTrue();

            damaged = true;
            saver.run();
            assertThat(disk.exists(DIRECTORY.keptIndex())).isFalse();
            damaged = false;
            saver.stop(true);
            assertThat(disk.exists(DIRECTORY.keptIndex())).isFalse();
        }
    }

    @Test
    void anIndexThatGrowsFasterThanItsStoreIsSaved() throws Exception {
        store.pretendSize(KeptIndex.LARGE_STORE_BYTES.get());
        KeptIndex index = of("two");
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            IndexSaver saver = saver(index, keyValues);
            assertThat(saves(saver)).isTrue();
            StoreTxn txn = store.begin();
            MvccTxn change = keyValues.begin(txn);
            change.put(ByteString.copyFrom(new byte[2 << 20]), ByteString.EMPTY, 0);
            change.end();
            txn.end();
            assertThat(saves(saver)).isTrue();
        }
    }

    @Test
    void aCanceledSaveLeavesTheEarlierFileInUse() throws Exception {
        store.pretendSize(KeptIndex.LARGE_STORE_BYTES.get());
        KeptIndex index = of("two");
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            AtomicInteger polls = new AtomicInteger();
            assertThatThrownBy(() ->
                            index.save(store, keyValues.indexImage(store.pin()), () -> polls.incrementAndGet() > 3))
                    .isInstanceOf(IOException.class);
        }
        assertThat(disk.list(DIRECTORY.snap())).containsExactly("index");
        assertHolds(of("three"), 2);
    }

    @Test
    void oneThatWasCutOffIsPassedOver() throws Exception {
        try (DiskFile file = disk.open(DIRECTORY.keptIndex())) {
            file.truncate(file.size() / 2);
        }
        assertHolds(of("one"), 1);
        try (DiskFile file = disk.create(DIRECTORY.keptIndex())) {
            file.write(ByteBuffer.wrap(new byte[] {1}), 0);
        }
        assertHolds(of("one"), 1);
    }

    private boolean saves(IndexSaver saver) throws IOException {
        disk.delete(DIRECTORY.keptIndex());
        saver.run();
        return disk.exists(DIRECTORY.keptIndex());
    }

    private IndexSaver saver(KeptIndex index, MvccStore keyValues) {
        State state = new State(store, new ReplicatedTrees(clock).create(), keyValues);
        var threads = new IndexSaver.Threads(Runnable::run, task -> {
            task.run();
            return true;
        });
        return new IndexSaver(index, () -> state, () -> damaged, threads, clock);
    }

    private KeptIndex of(String process) {
        return new KeptIndex(stores, DIRECTORY, disk, process);
    }

    private void assertHolds(KeptIndex index, int byIndex) throws Exception {
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            assertThat(stores.byIndex).isEqualTo(byIndex);
            assertThat(keyValues.revision()).isEqualTo(KEYS + 1);
            for (int i = 0; i < KEYS; i++) {
                assertThat(keyValues
                                .range(key(i), null, 0, 0, RangeContent.KEYS_AND_VALUES)
                                .count())
                        .isOne();
            }
        }
    }

    private void put(MvccStore keyValues, int number) throws IOException {
        StoreTxn txn = store.begin();
        MvccTxn change = keyValues.begin(txn);
        change.put(key(number), key(number), 0);
        change.end();
        txn.end();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    /** Counts how often an index took the place of the records. */
    private static final class Counted implements MvccStores {

        private final MvccStores small = SmallStores.on(new SystemClock());
        private int byIndex;

        @Override
        public MvccStore open(StateStore store, MvccOptions options) throws IOException {
            return small.open(store, options);
        }

        @Override
        public MvccStore open(StateStore store, MvccOptions options, ReadableByteChannel index) throws IOException {
            byIndex++;
            return small.open(store, options, index);
        }
    }
}
