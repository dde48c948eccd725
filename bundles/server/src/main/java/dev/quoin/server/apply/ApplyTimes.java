package dev.quoin.server.apply;

import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.raft.Applier;
import java.util.Arrays;
import java.util.List;

/**
 * When entries were applied. The log has no times, and this keeps them in bounded memory by merging old records, so an answer
 * may be later than the truth, but is never earlier. Any thread.
 */
public final class ApplyTimes {

    /** A power of two, because the arrays double. */
    static final int RECORDS_MAX = Integer.highestOneBit((int) (MemoryShare.APPLY_TIMES.bytes() / (2 * Long.BYTES)));

    /**
     * Times stay in order if the clock goes back by at most this much. After a larger step they follow the clock, since all entries
     * would otherwise have a time in the future. The archiver notices such a step.
     */
    private static final long STEP_BACK_MILLIS_MAX = 2_000;

    /** The last entry of each record, ascending. */
    private long[] indexes = new long[64];

    private long[] times = new long[64];
    private int size;

    /** Wraps an applier to record the time before each batch, so that no client gets its response before the recorded time. */
    public Applier recording(Applier applier, Clock clock) {
        return new Applier() {
            @Override
            public void apply(List<Entry> entries) throws Exception {
                add(entries.get(entries.size() - 1).index(), clock.wallMillis());
                applier.apply(entries);
            }

            @Override
            public void restore(Snapshot snapshot) throws Exception {
                applier.restore(snapshot);
            }
        };
    }

    synchronized void add(long lastIndex, long millis) {
        if (size > 0 && millis <= times[size - 1] && times[size - 1] - millis <= STEP_BACK_MILLIS_MAX) {
            indexes[size - 1] = lastIndex;
            return;
        }
        if (size == RECORDS_MAX) {
            mergeOlderHalf();
        } else if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * size);
            times = Arrays.copyOf(times, 2 * size);
        }
        indexes[size] = lastIndex;
        times[size++] = millis;
    }

    private void mergeOlderHalf() {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (i >= size / 2 || i % 2 == 1) {
                indexes[kept] = indexes[i];
                times[kept++] = i < size / 2 ? Math.max(times[i - 1], times[i]) : times[i];
            }
        }
        size = kept;
    }

    /** Unix milliseconds, for an entry that is applied; {@code now} if no entry from it on was recorded. */
    public synchronized long of(long index, long now) {
        int found = Arrays.binarySearch(indexes, 0, size, index);
        int at = found < 0 ? -found - 1 : found;
        return at < size ? times[at] : now;
    }
}
