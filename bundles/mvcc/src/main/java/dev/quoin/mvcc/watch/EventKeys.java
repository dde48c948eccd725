package dev.quoin.mvcc.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.rpc.mvccpb.Event;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the events of a list whose keys are in a range. When many ranges are asked for, it sorts the keys. It is not thread-safe. */
final class EventKeys {
    /** Sorting costs about as much as this many scans. */
    private static final Threshold SCANS_MAX = Threshold.count("event-scans", 8);

    private final byte[][] keys;
    private int @Nullable [] sorted;
    private int scans;

    EventKeys(List<Event> events) {
        keys = events.stream()
                .map(event -> event.getKv().getKey().toByteArray())
                .toArray(byte[][]::new);
    }

    /** Returns the positions of a range's events in ascending order. */
    int[] within(WatchRange range) {
        byte[] first = range.key().toByteArray();
        byte[] end = range.single()
                ? Arrays.copyOf(first, first.length + 1)
                : range.end() == null ? null : range.end().toByteArray();
        if (++scans < SCANS_MAX.get()) {
            return IntStream.range(0, keys.length)
                    .filter(i -> !isBelow(i, first) && isBelow(i, end))
                    .toArray();
        }
        if (sorted == null) {
            sorted = IntStream.range(0, keys.length)
                    .boxed()
                    .sorted((a, b) -> Arrays.compareUnsigned(keys[a], keys[b]))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }
        int[] found = Arrays.copyOfRange(sorted, countBelow(sorted, first), countBelow(sorted, end));
        Arrays.sort(found);
        return found;
    }

    private int countBelow(int[] order, byte @Nullable [] bound) {
        int low = 0;
        int high = order.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBelow(order[middle], bound)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean isBelow(int position, byte @Nullable [] bound) {
        return bound == null || Arrays.compareUnsigned(keys[position], bound) < 0;
    }
}
