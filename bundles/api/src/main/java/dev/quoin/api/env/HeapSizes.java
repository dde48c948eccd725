package dev.quoin.api.env;

/** What arrays and strings take on the heap of a 64-bit JVM with compressed references. */
public final class HeapSizes {

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int STRING_BYTES = 24;

    /** G1's region as {@code bin/etcd} sets it. An array does not share the end of a region with the next region. */
    private static final long REGION_BYTES = 4 << 20;

    private HeapSizes() {}

    /** An array of bytes, with the space that a large one leaves unused in its region. */
    public static long array(long length) {
        long bytes = (ARRAY_HEADER_BYTES + length + 7) & ~7L;
        if (bytes < REGION_BYTES / 64) {
            return bytes;
        }
        return bytes <= REGION_BYTES
                ? REGION_BYTES / (REGION_BYTES / bytes)
                : (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /** A string: one byte a character if all are Latin-1, otherwise two. */
    public static long string(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return STRING_BYTES + array(2L * text.length());
            }
        }
        return STRING_BYTES + array(text.length());
    }
}
