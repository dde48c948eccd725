package dev.quoin.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.mvcc.index.KeyRevision;
import dev.quoin.mvcc.values.ValueRing;
import dev.quoin.mvcc.work.ThreadWorkers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An index that was written down is the one that the records of the same store give. */
@Timeout(60)
final class IndexImageTest {

    private static final int KEYS = 700;
    private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

    private final MapStore store = new MapStore();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void isTheOneThatTheRecordsGiveWhateverIsWrittenMeanwhile(long seed) throws Exception {
        Random random = new Random(seed);
        try (KeyValueStore origin = TestStores.open(store, true)) {
            change(store, origin, random, 3_000);
            if (seed % 2 == 0) {
                compact(origin, origin.revision() - random.nextInt(1_000));
            }
            change(store, origin, random, 500);
            MapStore copy = store.copy();
            byte[] image;
            try (BackendSnapshot pinned = store.pin()) {
                image = write(origin.indexImage(pinned), () -> change(store, origin, random, 200));
            }
            assertThat(isUsed(copy, image)).isTrue();
            assertSame(copy, image);
        }
    }

    @Test
    void splitsTheHistoryOfAHotKeyIntoSmallBlocks() throws Exception {
        try (KeyValueStore origin = TestStores.open(store, true)) {
            for (int i = 0; i < 30_000; i++) {
                TestStores.put(store, origin, "hot" + i % 2, "v");
            }
            MapStore copy = store.copy();
            byte[] image;
            try (BackendSnapshot pinned = store.pin()) {
                image = write(origin.indexImage(pinned), () -> TestStores.put(store, origin, "hot0", "later"));
            }
            ByteBuffer blocks = ByteBuffer.wrap(image);
            for (int at = SavedIndex.HEAD_BYTES;
                    at < image.length - 1;
                    at += SavedIndex.BLOCK_HEAD_BYTES + blocks.getInt(at)) {
                assertThat(blocks.getInt(at)).isLessThan(140_000);
            }
            assertThat(isUsed(copy, image)).isTrue();
            assertSame(copy, image);
        }
    }

    @Test
    void ofAnotherFormatIsNotUsed() throws Exception {
        try (KeyValueStore origin = TestStores.open(store, true)) {
            change(store, origin, new Random(1), 300);
            byte[] image;
            try (BackendSnapshot pinned = store.pin()) {
                image = write(origin.indexImage(pinned), () -> {});
            }
            // Only the first line differs, and with it the checksums.
            ByteBuffer blocks = ByteBuffer.wrap(image).put("quoin-index-3\n".getBytes(StandardCharsets.US_ASCII));
            CRC32C sum = new CRC32C();
            sum.update(image, 0, SavedIndex.HEAD_BYTES);
            for (int at = SavedIndex.HEAD_BYTES;
                    at < image.length - 1;
                    at += SavedIndex.BLOCK_HEAD_BYTES + blocks.getInt(at)) {
                sum.update(image, at + SavedIndex.BLOCK_HEAD_BYTES, blocks.getInt(at));
                blocks.putInt(at + 2 * Integer.BYTES, (int) sum.getValue());
            }
            assertThat(isUsed(store.copy(), image)).isFalse();
        }
    }

    @Test
    void ofAnEmptyStoreIsEmpty() throws Exception {
        try (KeyValueStore origin = TestStores.open(store, true);
                BackendSnapshot pinned = store.pin()) {
            assertSame(store.copy(), write(origin.indexImage(pinned), () -> {}));
        }
    }

    @Test
    void isOfNoUseWhereACompactionCameInBetweenAndTheRecordsAreRead() throws Exception {
        Random random = new Random(7);
        try (KeyValueStore origin = TestStores.open(store, true)) {
            change(store, origin, random, 3_000);
            MapStore copy = store.copy();
            boolean[] compacted = new boolean[1];
            byte[] image;
            try (BackendSnapshot pinned = store.pin()) {
                image = write(origin.indexImage(pinned), () -> {
                    if (!compacted[0]) {
                        compacted[0] = true;
                        compact(origin, origin.revision());
                    }
                });
            }
            assertThat(image[image.length - 1]).isZero();
            assertSame(copy, image);
        }
    }

    @Test
    @Tag("ci")
    void damagedOrCutOnesAreLeftAlone() throws Exception {
        Random random = new Random(8);
        try (KeyValueStore filled = TestStores.open(store, true)) {
            change(store, filled, random, 600);
        }
        try (KeyValueStore origin = TestStores.open(store, true);
                BackendSnapshot pinned = store.pin()) {
            byte[] image = write(origin.indexImage(pinned), () -> {});
            for (int i = 0; i < 40; i++) {
                byte[] damaged = image.clone();
                damaged[i < SavedIndex.HEAD_BYTES ? i : random.nextInt(image.length)] ^=
                        (byte) (1 << random.nextInt(7));
                assertThat(isUsed(store, damaged)).isFalse();
                assertSame(store.copy(), damaged);
                assertSame(store.copy(), Arrays.copyOf(image, random.nextInt(image.length)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void opensEveryLaterState(long seed) throws Exception {
        Random random = new Random(seed);
        try (KeyValueStore origin = TestStores.open(store, true)) {
            change(store, origin, random, 1_500);
            long saved = origin.revision();
            byte[] image = write(origin.indexImage(store.pin()), () -> {});
            for (long compaction : new long[] {0, 2 + random.nextLong(saved - 2), saved, saved + 100}) {
                change(store, origin, random, 200);
                if (compaction > 0) {
                    compact(origin, compaction);
                }
                assertThat(isUsed(store, image)).isTrue();
                assertSame(store, image);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"-100, 1, true", "0, 60, false", "150, 30, true", "150, 150, false"})
    void opensAStoreWhoseCompactionWasInterrupted(int afterSaved, int transactions, boolean keepTombstone)
            throws Exception {
        Random random = new Random(transactions);
        try (KeyValueStore origin = TestStores.open(store, keepTombstone)) {
            change(store, origin, random, 1_500);
            long saved = origin.revision();
            byte[] image = write(origin.indexImage(store.pin()), () -> {});
            compact(origin, 300);
            TestStores.write(
                    store, origin, txn -> txn.deleteRange(TestStores.bytes("key/2"), TestStores.bytes("key/6")));
            change(store, origin, random, 300);
            store.failAfter(transactions);
            assertThatThrownBy(() -> compact(origin, saved + afterSaved)).hasMessageContaining("disk is gone");
            assertThat(isUsed(store, image)).isTrue();

            MapStore one = store.copy();
            MapStore other = store.copy();
            try (KeyValueStore byImage = open(one, channel(image));
                    KeyValueStore byRecords = TestStores.open(other, true)) {
                TestStores.compact(one, byImage, saved + afterSaved + 1);
                TestStores.compact(other, byRecords, saved + afterSaved + 1);
                assertSame(byImage, byRecords);
                assertThat(one.keys(Bucket.KEY)).isEqualTo(other.keys(Bucket.KEY));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void opensAStoreThatWasCompactedAtADeletion(boolean keepTombstone, boolean savedBefore) throws Exception {
        try (KeyValueStore origin = TestStores.open(store, keepTombstone)) {
            change(store, origin, new Random(10), 600);
            byte[] before = write(origin.indexImage(store.pin()), () -> {});
            TestStores.write(
                    store, origin, txn -> txn.deleteRange(TestStores.bytes("key/2"), TestStores.bytes("key/8")));
            byte[] image = savedBefore ? before : write(origin.indexImage(store.pin()), () -> {});
            compact(origin, origin.revision());
            assertThat(isUsed(store, image)).isTrue();
            assertSame(store, image);
        }
    }

    @Test
    void isNotUsedWithAnEarlierStateOrIfItWasSavedDuringACompaction() throws Exception {
        Random random = new Random(9);
        try (KeyValueStore origin = TestStores.open(store, true)) {
            change(store, origin, random, 600);
            MapStore earlier = store.copy();
            change(store, origin, random, 10);
            byte[] image = write(origin.indexImage(store.pin()), () -> {});
            assertThat(isUsed(earlier, image)).isFalse();
            store.failAfter(5);
            assertThatThrownBy(() -> compact(origin, origin.revision())).hasMessageContaining("disk is gone");
            IndexImage during = origin.indexImage(store.pin());
            write(during, () -> {});
            assertThat(during.reusable()).isFalse();
        }
    }

    /** Returns whether a store opens with an image although a scan cannot read its oldest record. */
    private static boolean isUsed(MapStore state, byte[] image) {
        MapStore damaged = state.copy();
        damaged.damagedRevision = Long.parseLong(damaged.keys(Bucket.KEY).get(0).replaceFirst("[.].*", ""));
        damaged.failingReads.set(1);
        try {
            open(damaged, channel(image)).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<Integer> sizes(KeyValueStore mvcc, long revision) {
        List<KeyRevision> found = new ArrayList<>();
        mvcc.index.range(new byte[0], null, revision, 0, found);
        return found.stream().map(KeyRevision::size).toList();
    }

    private interface Meanwhile {
        void run() throws Exception;
    }

    /** Something happens whenever bytes are written. */
    private static byte[] write(IndexImage image, Meanwhile meanwhile) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        WritableByteChannel collected = Channels.newChannel(bytes);
        image.writeTo(new WritableByteChannel() {
            @Override
            public int write(ByteBuffer source) throws IOException {
                try {
                    meanwhile.run();
                } catch (Exception e) {
                    throw new IOException(e);
                }
                return collected.write(source);
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        });
        return bytes.toByteArray();
    }

    private static void change(MapStore store, KeyValueStore mvcc, Random random, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            ByteString key = ByteString.copyFromUtf8("key/" + random.nextInt(KEYS));
            long lease = random.nextInt(20) == 0 ? 1 + random.nextInt(3) : 0;
            StoreTxn storeTxn = store.begin();
            if (lease != 0 && mvcc.lessor().lookup(lease) == null) {
                grant(mvcc, storeTxn, lease);
            }
            var txn = mvcc.begin(storeTxn);
            if (random.nextInt(5) == 0) {
                txn.deleteRange(key, null);
            } else {
                txn.put(key, ByteString.copyFromUtf8("v" + random.nextInt()), lease);
            }
            if (random.nextInt(9) == 0) {
                txn.put(ByteString.copyFromUtf8("once/" + random.nextLong()), ByteString.copyFromUtf8("x"), 0);
            }
            txn.end();
            storeTxn.end();
        }
    }

    private static void grant(KeyValueStore mvcc, StoreTxn txn, long lease) throws IOException {
        try {
            mvcc.lessor().grant(txn, lease, 100);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    private void compact(KeyValueStore mvcc, long revision) throws Exception {
        StoreTxn txn = store.begin();
        var done = mvcc.compact(txn, revision);
        txn.end();
        done.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    /** Opens a store by an image and by its records, and compares all that can be asked. */
    private static void assertSame(MapStore state, byte[] image) throws Exception {
        MapStore one = state.copy();
        MapStore other = state.copy();
        try (KeyValueStore byImage = open(one, channel(image));
                KeyValueStore byRecords = TestStores.open(other, true)) {
            assertSame(byImage, byRecords);
            change(one, byImage, new Random(99), 2_000);
            change(other, byRecords, new Random(99), 2_000);
            assertSame(byImage, byRecords);
        }
    }

    private static void assertSame(KeyValueStore byImage, KeyValueStore byRecords) throws Exception {
        assertThat(byImage.revision()).isEqualTo(byRecords.revision());
        assertThat(byImage.compactRevision()).isEqualTo(byRecords.compactRevision());
        assertThat(byImage.index.size()).isEqualTo(byRecords.index.size());
        assertThat(byImage.index.liveKeys()).isEqualTo(byRecords.index.liveKeys());
        assertThat(byImage.index.liveSum()).isEqualTo(byRecords.index.liveSum());
        assertThat(byImage.heapBytes()).isEqualTo(byRecords.heapBytes());
        assertThat(byImage.hashKv(0)).isEqualTo(byRecords.hashKv(0));
        for (long lease = 1; lease <= 3; lease++) {
            assertThat(byImage.lessor().keys(lease))
                    .containsExactlyInAnyOrderElementsOf(byRecords.lessor().keys(lease));
        }
        long first = Math.max(1, byRecords.compactRevision());
        for (long revision = first;
                revision <= byRecords.revision();
                revision += 1 + (byRecords.revision() - first) / 4) {
            assertThat(sizes(byImage, revision)).isEqualTo(sizes(byRecords, revision));
            assertThat(byImage.range(ALL, ByteString.EMPTY, revision, 0, RangeContent.KEYS_AND_VALUES))
                    .isEqualTo(byRecords.range(ALL, ByteString.EMPTY, revision, 0, RangeContent.KEYS_AND_VALUES));
        }
    }

    private static ReadableByteChannel channel(byte[] bytes) {
        return Channels.newChannel(new ByteArrayInputStream(bytes));
    }

    private static KeyValueStore open(MapStore state, ReadableByteChannel image) throws IOException {
        return KeyValueStore.open(
                state,
                TestStores.options(true),
                TestStores.CLOCK,
                Meters.NONE,
                new ValueRing(1024, 4),
                new ValueRing(1024, 2),
                new ThreadWorkers(),
                new Recovery.Sources(null, image));
    }
}
