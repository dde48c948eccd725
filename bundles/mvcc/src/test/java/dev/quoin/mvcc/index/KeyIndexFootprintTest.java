package dev.quoin.mvcc.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class KeyIndexFootprintTest {

    private static final int KEYS = 200_000;

    /** A million keys are to take little enough that a collection of the whole heap is no reason for an election. */
    @ParameterizedTest
    @CsvSource({"1, 60", "2, 95", "4, 120"})
    void takesLittleHeapForAKeyWithFewRevisions(int revisions, long bytesPerKeyMax) {
        KeyIndex index = new KeyIndex();
        long before = usedBytes();
        for (int i = 0; i < KEYS * revisions; i++) {
            // In no order, so that nodes are split in the middle; 17 bytes, as the usual load tools write.
            String key = "key%014d".formatted((long) (i % KEYS) * 7_919_317 % 1_000_003);
            index.put(EventLog.bytes(key), i + 2L, 0, false, (created, version) -> 30);
        }
        long used = usedBytes() - before;
        assertThat(index.size()).isEqualTo(KEYS);
        assertThat(used / KEYS).isLessThan(bytesPerKeyMax);
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        System.gc();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    @ParameterizedTest
    @CsvSource({"8", "40", "400"})
    void takesNoMoreThanItsEstimateWithHalfFullLeavesBeforeAndAfterADeletion(int keyBytes) {
        KeyIndex index = new KeyIndex();
        long before = usedBytes();
        // Ascending keys before a greater one leave every leaf half full.
        index.put(new byte[] {-1}, 1, 0, false, (created, version) -> 30);
        for (int i = 0; i < KEYS; i++) {
            index.put(ByteBuffer.allocate(keyBytes).putInt(i).array(), i + 2L, 0, false, (created, version) -> 30);
        }
        assertThat(usedBytes() - before).isLessThan(index.heapBytes());
        for (int i = 0; i < KEYS; i++) {
            index.tombstone(ByteBuffer.allocate(keyBytes).putInt(i).array(), KEYS + 2L, i);
        }
        assertThat(usedBytes() - before).isLessThan(index.heapBytes());
    }
}
