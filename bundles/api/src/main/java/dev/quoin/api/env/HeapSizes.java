package dev.quoin.api.env;

/** Estimates the heap usage of arrays and strings on a 64-bit JVM with compressed references. */
public final class HeapSizes {

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int STRING_BYTES = 24;

    /** The G1 region size that {@code bin/etcd} sets. An array that fits into one region never spans two. */
    private static final long REGION_BYTES = 4 << 20;

    private HeapSizes() {}

    /**
     * Returns the heap bytes used by a byte array of this length, including the space that a large array wastes in its
     * G1 region.
     */
    public static long array(long length) {
        long bytes = (ARRAY_HEADER_BYTES + length + 7) & ~7L;
        if (bytes < REGION_BYTES / 64) {
            return bytes;
        }
        return bytes <= REGION_BYTES
                ? REGION_BYTES / (REGION_BYTES / bytes)
                : (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /**
     * Returns the heap bytes used by a string, including its headers. Each character takes one byte if all are Latin-1,
     * and two otherwise.
     */
    public static long string(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return STRING_BYTES + array(2L * text.length());
            }
        }
        return STRING_BYTES + array(text.length());
    }
}
