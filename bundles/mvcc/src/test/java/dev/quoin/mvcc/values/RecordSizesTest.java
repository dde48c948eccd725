package dev.quoin.mvcc.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordSizesTest {
    private static final long SEED = 49;
    private static final long[] MAINS = {0, 16, 1L << 33, (1L << 34) - 40, 1L << 34, 1L << 44, Long.MAX_VALUE - 40};
    private static final int[] SUBS = {0, 1, 16, 1023, 1024, 1025, 1 << 20};
    private static final int[] SIZES = {0, 511, 512, 10_000, (1 << 24) - 1, 1 << 24, (1 << 24) + 600};

    @Test
    void knowsTheRightSizeOrNone() {
        Random random = new Random(SEED);
        RecordSizes sizes = new RecordSizes(16);
        Map<List<Long>, Integer> oracle = new HashMap<>();
        int known = 0;
        for (int i = 0; i < 200_000; i++) {
            long main = MAINS[random.nextInt(MAINS.length)] + random.nextInt(40);
            int sub = SUBS[random.nextInt(SUBS.length)];
            int size = oracle.computeIfAbsent(List.of(main, (long) sub), key -> SIZES[random.nextInt(SIZES.length)]);
            int found = sizes.get(main, sub);
            if (found != RecordSizes.UNKNOWN) {
                known++;
                assertThat(found).as("seed %d, revision %d.%d", SEED, main, sub).isEqualTo(size);
            }
            sizes.put(main, sub, size);
        }
        assertThat(known).isGreaterThan(100);
    }
}
