package dev.quoin.mvcc.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyHistoryTest {
    @Test
    void aCompactionHandsOverALongHistoryWithoutCopyingIt() {
        KeyIndex index = new KeyIndex();
        byte[] key = {1};
        for (long main = 1; main <= 1_000; main++) {
            index.put(key, main, 0, false, (created, version) -> 1);
        }
        List<KeyHistory> histories = new ArrayList<>();
        index.compact(new byte[0], 901, false, new ForgottenRevisions() {
            @Override
            public void add(long main, int sub, boolean tombstone) {
                throw new AssertionError("a revision was copied while the index was locked");
            }

            @Override
            public void addAll(KeyHistory history) {
                histories.add(history);
            }
        });
        index.tombstone(key, 1_001, 0);

        List<Long> forgotten = new ArrayList<>();
        histories.get(0).drainTo((main, sub, tombstone) -> forgotten.add(main), 100);
        assertThat(forgotten).hasSize(100);
        histories.get(0).drainTo((main, sub, tombstone) -> forgotten.add(main), 1_000);
        assertThat(forgotten).isEqualTo(LongStream.rangeClosed(1, 900).boxed().toList());
    }
}
