package dev.quoin.mvcc;

import static dev.quoin.mvcc.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeapEstimateTest {
    @Test
    void estimatesTheSameHeapAfterARestartAndNoneForAnEmptyStore() throws Exception {
        MapStore store = new MapStore();
        long heap;
        long deletion;
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            Random random = new Random(41);
            for (int i = 0; i < 2_000; i++) {
                ByteString key = bytes("k" + random.nextInt(200));
                if (random.nextInt(5) == 0) {
                    TestStores.write(store, mvcc, txn -> txn.deleteRange(key, null));
                } else {
                    TestStores.write(store, mvcc, txn -> txn.put(key, key, 0));
                }
            }
            TestStores.compact(store, mvcc, 500);
            heap = mvcc.heapBytes();
            deletion = mvcc.deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY);
            assertThat(deletion).isPositive().isEqualTo(mvcc.deletionHeapBytes(bytes("k"), bytes("l")));
        }
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            assertThat(mvcc.heapBytes()).isEqualTo(heap);
            assertThat(mvcc.deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY))
                    .isEqualTo(deletion);
            TestStores.write(store, mvcc, txn -> txn.deleteRange(bytes("k"), bytes("l")));
            TestStores.compact(store, mvcc, mvcc.revision());
            assertThat(mvcc.heapBytes()).isZero();
            assertThat(mvcc.deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY))
                    .isZero();
        }
    }
}
