package dev.quoin.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PinnedRangeTest {
    private static final int KEYS = 50;

    private final MapStore store = new MapStore();

    @Test
    void skipsValuesWithoutReadingThemAlsoAfterARestart() throws Exception {
        try (KeyValueStore written = TestStores.open(store, false)) {
            for (int i = 0; i < KEYS; i++) {
                TestStores.put(store, written, "k" + i, "v".repeat(2000 + i));
            }
            // The store shows a transaction once the next has begun.
            TestStores.put(store, written, "a", "");
            assertThat(readsOfSkipping(written, RangeContent.KEYS_AND_VALUES)).isZero();
            assertThat(readsOfSkipping(written, RangeContent.KEYS)).isZero();
        }
        try (KeyValueStore reopened = TestStores.open(store, false)) {
            assertThat(readsOfSkipping(reopened, RangeContent.KEYS_AND_VALUES)).isZero();
        }
    }

    @Test
    void countsTheRemainingKeysOfEachPageAtItsRevision() throws Exception {
        int keys = 4 * RangeCounts.KEYS_MIN.get();
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            for (int i = 0; i < keys; i++) {
                TestStores.put(store, mvcc, "k" + (1000 + i), "");
            }
            for (int first : new int[] {0, 0, 100, 300, 50, 950, 10, 890, 1023}) {
                for (int revision = keys + 1; revision > keys - 3; revision--) {
                    ByteString from = TestStores.bytes("k" + (1000 + first));
                    try (KeyRange all = mvcc.openRange(from, ByteString.EMPTY, revision);
                            KeyRange some = mvcc.openRange(from, TestStores.bytes("k1900"), revision)) {
                        assertThat(all.count()).isEqualTo(Math.max(0, revision - 1 - first));
                        assertThat(some.count()).isEqualTo(Math.max(0, 900 - first));
                    }
                }
            }
        }
    }

    /** Also checks that the sizes are those of the key-values. */
    private int readsOfSkipping(KeyValueStore mvcc, RangeContent content) throws Exception {
        try (KeyRange range = mvcc.openRange(TestStores.bytes("k"), ByteString.EMPTY, 0)) {
            int before = store.gets.get();
            List<Integer> skipped = new ArrayList<>();
            KeyRange.Cursor skipping = range.cursor(content);
            for (int size = skipping.skip(); size != KeyRange.Cursor.END; size = skipping.skip()) {
                skipped.add(size);
            }
            int reads = store.gets.get() - before;

            List<Integer> read = new ArrayList<>();
            KeyRange.Cursor reading = range.cursor(content);
            for (KeyValue keyValue = reading.next(); keyValue != null; keyValue = reading.next()) {
                read.add(keyValue.getSerializedSize());
            }
            assertThat(skipped).hasSize(KEYS).isEqualTo(read);
            return reads;
        }
    }
}
