package dev.quoin.backend.xodus;

import jetbrains.exodus.log.LogConfig;

/**
 * Has Xodus read many pages at once for a thread whose values lie near each other in the log, and single pages for the others.
 * Xodus asks its log's configuration at each miss of its cache, on the thread that reads.
 */
final class ReadAhead extends LogConfig {
    static final int PAGES = 16;

    /** Concurrent writers shuffle neighbouring keys by about this much. It is within the cache, so no page is read in vain. */
    private static final long NEAR_BYTES = 1 << 20;

    private static final int NEAR_READS_MIN = 4;
    private static final int ADDRESS = 0;
    private static final int NEAR_READS = 1;

    /** An array, because a class of ours would keep this bundle alive in threads that outlive it. */
    private static final ThreadLocal<long[]> LAST = ThreadLocal.withInitial(() -> new long[2]);

    /** This thread reads the value at an address of the log. */
    static void reading(long address) {
        long[] last = LAST.get();
        last[NEAR_READS] = Math.abs(address - last[ADDRESS]) <= NEAR_BYTES ? last[NEAR_READS] + 1 : 0;
        last[ADDRESS] = address;
    }

    @Override
    public int getCacheReadAheadMultiple() {
        return LAST.get()[NEAR_READS] >= NEAR_READS_MIN ? PAGES : 1;
    }
}
