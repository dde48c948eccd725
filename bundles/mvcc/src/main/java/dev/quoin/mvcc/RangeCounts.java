package dev.quoin.mvcc;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.mvcc.index.KeyIndex;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of ranges at published revisions. Each page of a list reports the number of all remaining keys, so counting
 * them anew would make the list take quadratic time. This class remembers recent counts, and subtracts the keys of the previous
 * page. Any thread may use it.
 */
final class RangeCounts {
    /** Smaller counts are not remembered. */
    static final Threshold KEYS_MIN = Threshold.count("remembered-count", 256);

    private static final int SLOTS = 61;
    private static final int BOUNDS_BYTES_MAX = 4 << 10;

    private final KeyIndex index;
    private final Pins pins;
    private final AtomicReferenceArray<@Nullable Counted> recent = new AtomicReferenceArray<>(SLOTS);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Counted(byte[] from, byte @Nullable [] end, long revision, long keys) {
        boolean endsWith(byte[] otherFrom, byte @Nullable [] otherEnd, long otherRevision) {
            return revision == otherRevision
                    && Arrays.equals(end, otherEnd)
                    && Arrays.compareUnsigned(from, otherFrom) <= 0
                    && (end == null || Arrays.compareUnsigned(otherFrom, end) < 0);
        }
    }

    RangeCounts(KeyIndex index, Pins pins) {
        this.index = index;
        this.pins = pins;
    }

    /** Returns the number of keys that were alive at a pinned revision. The arrays must not be changed afterwards. */
    long count(byte[] from, byte @Nullable [] end, long revision) throws CompactedException {
        int slot = Math.floorMod(31 * revision + Arrays.hashCode(end), SLOTS);
        Counted known = recent.get(slot);
        if (known != null && !known.endsWith(from, end, revision)) {
            known = null;
        }
        long keys =
                known == null ? index.count(from, end, revision) : known.keys - index.count(known.from, from, revision);
        pins.verify(revision);
        if (keys >= KEYS_MIN.get() && from.length + (end == null ? 0 : end.length) <= BOUNDS_BYTES_MAX) {
            recent.set(slot, new Counted(from, end, revision, keys));
        } else if (known != null) {
            recent.set(slot, null);
        }
        return keys;
    }
}
