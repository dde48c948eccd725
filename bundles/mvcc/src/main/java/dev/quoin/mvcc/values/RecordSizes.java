package dev.quoin.mvcc.values;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A cache of the sizes of large key-values, by revision. A response that goes in pieces begins with its length, for which its values
 * would otherwise be read twice. Any thread.
 *
 * <p>A slot is chosen by the low bits of the revision. It holds the rest of the revision beside the size, so an answer is exact.
 *
 * <pre>
 * slot   upper bits of main:30  sub:10  size:24
 * </pre>
 */
public final class RecordSizes {
    /** What {@link #get} says of a key-value whose size is not here. */
    public static final int UNKNOWN = -1;

    /**
     * Sizes below this are not cached. Small key-values change more often and cost less to read, and would only displace the
     * large ones.
     */
    private static final int BYTES_MIN = 512;

    private static final int SIZE_BITS = 24;
    private static final int SUB_BITS = 10;
    private static final int MAIN_BITS = Long.SIZE - SIZE_BITS - SUB_BITS;

    private final AtomicLongArray slots;
    private final int slotBits;

    /** {@code slotCount} is a power of two. */
    public RecordSizes(int slotCount) {
        this.slots = new AtomicLongArray(slotCount);
        this.slotBits = Integer.numberOfTrailingZeros(slotCount);
    }

    /** Notes a size, unless it is small or a number does not fit into a slot. */
    public void put(long main, int sub, int bytes) {
        if (bytes >= BYTES_MIN && bytes >>> SIZE_BITS == 0 && fits(main, sub)) {
            slots.lazySet(slot(main, sub), tag(main, sub) << SIZE_BITS | bytes);
        }
    }

    /** The size of the key-value of a revision, or {@link #UNKNOWN}. */
    public int get(long main, int sub) {
        long slot = slots.get(slot(main, sub));
        boolean found = slot != 0 && fits(main, sub) && slot >>> SIZE_BITS == tag(main, sub);
        return found ? (int) slot & ((1 << SIZE_BITS) - 1) : UNKNOWN;
    }

    private boolean fits(long main, int sub) {
        return main >>> slotBits >>> MAIN_BITS == 0 && sub >>> SUB_BITS == 0;
    }

    private long tag(long main, int sub) {
        return main >>> slotBits << SUB_BITS | sub;
    }

    private int slot(long main, int sub) {
        return (int) (main + sub * 0x9E3779B9L) & (slots.length() - 1);
    }
}
