package dev.quoin.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EntryRingTest {

    private static final int STEPS = 20_000;

    private final Random random = new Random(3);
    private final EntryRing entries = new EntryRing(1);
    private final List<Entry> list = new ArrayList<>();
    private long first = 1;

    @Test
    void holdsWhatAListHolds() {
        for (int step = 0; step < STEPS; step++) {
            change(random.nextInt(100));
            assertThat(entries.first()).isEqualTo(first);
            assertThat(entries.last()).isEqualTo(first + list.size() - 1);
            if (!list.isEmpty()) {
                compareOne(random.nextInt(list.size()));
            }
            if (step % 50 == 0) {
                assertThat(entries.bytes())
                        .isEqualTo(list.stream().mapToLong(Entry::size).sum());
                int from = random.nextInt(list.size() + 1);
                assertThat(entries.copy(first + from, first + list.size()))
                        .containsExactlyElementsOf(list.subList(from, list.size()));
            }
        }
    }

    private void change(int dice) {
        long next = first + list.size();
        if (dice < 85) {
            Entry entry = entry(next);
            entries.append(entry);
            list.add(entry);
        } else if (dice < 91 && !list.isEmpty()) {
            long from = next - 1 - random.nextInt(Math.min(5, list.size()));
            entries.truncateFrom(from);
            list.subList((int) (from - first), list.size()).clear();
        } else if (dice >= 97 && !list.isEmpty()) {
            int drop = random.nextInt(dice == 99 ? list.size() : Math.min(30, list.size()));
            entries.dropTo(first + drop);
            list.subList(0, drop + 1).clear();
            first += drop + 1;
        }
    }

    private void compareOne(int position) {
        Entry expected = list.get(position);
        long index = expected.index();
        assertThat(entries.get(index)).isEqualTo(expected);
    }

    private Entry entry(long index) {
        byte[] data = new byte[random.nextInt(500)];
        random.nextBytes(data);
        EntryType type = EntryType.ofNumber(random.nextInt(EntryType.values().length));
        return new Entry(type, 1 + index / 1_000, index, data);
    }
}
