package dev.quoin.mvcc.checksum;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A 128-bit hash of bytes and numbers, computed in two 64-bit lanes. It detects accidental corruption and is not
 * cryptographic. A single differing word always changes both lanes, since each step is a permutation of the lane.
 *
 * <p>Members compare these hashes, so neither the constants nor the order of the steps may ever change.
 */
public final class Mix128 {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long HIGH_KEY = 0x9ae16a3b2f90404fL;
    private static final long LOW_KEY = 0xc949c7defebcad27L;
    private static final long HIGH_FACTOR = 0x9fb21c651e98df25L;
    private static final long LOW_FACTOR = 0xd6e8feb86659fd93L;

    private long high;
    private long low;

    /** Resets the state for a new hash. */
    public Mix128 begin() {
        high = HIGH_KEY;
        low = LOW_KEY;
        return this;
    }

    /** Mixes a number in. */
    public Mix128 number(long word) {
        high = (Long.rotateLeft(high, 29) ^ word) * HIGH_FACTOR;
        low = (Long.rotateLeft(low, 37) + word) * LOW_FACTOR;
        return this;
    }

    /** Adds the bytes and their length to the hash. */
    public Mix128 bytes(byte[] bytes) {
        int i = 0;
        for (; i + Long.BYTES <= bytes.length; i += Long.BYTES) {
            number((long) WORDS.get(bytes, i));
        }
        long rest = 0;
        for (int shift = 0; i < bytes.length; i++, shift += Byte.SIZE) {
            rest |= (bytes[i] & 0xFFL) << shift;
        }
        return number(rest).number(bytes.length);
    }

    /** Returns the upper 64 bits of the hash so far. */
    public long high() {
        return spread(high);
    }

    /** Returns the lower 64 bits of the hash so far. */
    public long low() {
        return spread(low ^ Long.rotateLeft(high, 32));
    }

    private static long spread(long lane) {
        long x = (lane ^ lane >>> 32) * HIGH_FACTOR;
        x = (x ^ x >>> 29) * LOW_FACTOR;
        return x ^ x >>> 32;
    }
}
