package dev.quoin.mvcc;

import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.mvcc.values.ValueRing;

/** How much direct memory a store may take for values. */
record ValueMemory(int recentMebibytes, int rereadMebibytes) {

    private static final int MEBIBYTES_MIN = 2;
    private static final int MEBIBYTES_MAX = 1024;

    /** A slab holds the largest value of the default request limit, 1.5 MiB. */
    private static final int SLAB_BYTES_MAX = 2 << 20;

    /**
     * As configured, or less where direct memory is small.
     *
     * @throws IllegalArgumentException where a number is out of range
     */
    static ValueMemory of(KeyValueConfig config) {
        // Most of the direct memory is left to the connections.
        long direct = MemberJvm.directBytes().orElse(Long.MAX_VALUE);
        return new ValueMemory(
                atMost(
                        inRange("recent-values-mib", config.recent$_$values$_$mib()),
                        MemoryShare.RECENT_VALUES.bytesOf(direct)),
                atMost(
                        inRange("reread-values-mib", config.reread$_$values$_$mib()),
                        MemoryShare.REREAD_VALUES.bytesOf(direct)));
    }

    private static int atMost(int mebibytes, long shareBytes) {
        return (int) Math.max(MEBIBYTES_MIN, Math.min(mebibytes, shareBytes >> 20));
    }

    private static int inRange(String name, int mebibytes) {
        if (mebibytes < MEBIBYTES_MIN || mebibytes > MEBIBYTES_MAX) {
            throw new IllegalArgumentException(
                    name + " is " + mebibytes + ", must be " + MEBIBYTES_MIN + " to " + MEBIBYTES_MAX);
        }
        return mebibytes;
    }

    /** A new ring for the newest values. */
    ValueRing recent() {
        return ring(recentMebibytes);
    }

    /** A new ring for older values that were read. */
    ValueRing reread() {
        return ring(rereadMebibytes);
    }

    /** Large slabs take long values; a small ring has small ones, so that little is lost when one is overwritten. */
    private static ValueRing ring(int mebibytes) {
        int slabBytes = Math.min(SLAB_BYTES_MAX, mebibytes << 20 >> 3);
        return new ValueRing(slabBytes, (int) (((long) mebibytes << 20) / slabBytes));
    }
}
