package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.Bucket;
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
import dev.quoin.mvcc.SmallStores;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.MapStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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

    @BeforeEach
    void closeAMember() throws Exception {
        disk.createDirectories(DIRECTORY.snap());
        KeptIndex index = of("one");
        try (MvccStore keyValues = index.open(store, OPTIONS)) {
            for (int i = 0; i < KEYS; i++) {
                put(keyValues, i);
            }
            index.keep(store, keyValues);
        }
        assertThat(stores.byIndex).isZero();
    }

    @Test
    void theNextMemberOfTheProcessReadsNoRecordsOnce() throws Exception {
        assertHolds(of("one"), 1);
        assertHolds(of("one"), 1);
    }

    @Test
    void anotherProcessReadsTheRecords() throws Exception {
        assertHolds(of("two"), 0);
        assertThat(disk.exists(DIRECTORY.keptIndex())).isFalse();
    }

    @Test
    void aStoreThatHasAppliedMoreOrLessIsRead() throws Exception {
        apply(store, KEYS - 1);
        assertHolds(of("one"), 0);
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
        apply(store, number + 1);
    }

    private static void apply(StateStore store, long index) throws IOException {
        StoreTxn txn = store.begin();
        txn.put(
                Bucket.META,
                "consistent_index".getBytes(StandardCharsets.UTF_8),
                ByteBuffer.allocate(Long.BYTES).putLong(index).array());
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
