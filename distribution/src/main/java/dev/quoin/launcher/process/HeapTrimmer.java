package dev.quoin.launcher.process;

import java.util.Timer;
import java.util.TimerTask;

/**
 * Starts the collections after which the JVM returns heap to the operating system.
 *
 * <p>G1 gives regions back only after a marking, and the serial collector after a full collection. Both start one only when the heap
 * is nearly full, so a heap keeps the size of its last peak. Both also grow a heap that is far below its maximum although its data do
 * not grow: G1 adds a region after every few young collections, and the serial collector of Java 25 prefers growth to a collection.
 */
public final class HeapTrimmer {
    /** A system property. The start script sets it only where {@link System#gc} is concurrent, or the heap is small. */
    private static final String ENABLED = "quoin.trim-heap";

    /** A system property. The start script sets it only where {@link System#gc} is concurrent. */
    private static final String REGULARLY = "quoin.trim-heap.regularly";

    private static final long INTERVAL_MILLIS = 3_000;

    /** Two minutes, after which Go's runtime collects too. */
    static final int CHECKS_BETWEEN_REGULAR = 40;

    /** What a burst leaves behind may stay reachable for a while, so the first regular collection may find little. */
    private static final int REGULAR_WITHOUT_CHANGE_MAX = 2;

    /** The script's largest young generation, which is free after each young collection. */
    private static final long YOUNG_BYTES = 48 << 20;

    /** Above the script's {@code MaxHeapFreeRatio} for G1, to which a collection shrinks the heap. */
    private static final int FREE_PERCENT_MIN = 35;

    private final long initialBytes;
    private final boolean concurrent;

    /** The smallest size of the heap since the last collection that this class started, or since the start. */
    private long smallestBytes;

    private long lastBytes;
    private int regularWithoutChange;
    private long checksSinceCollection;

    HeapTrimmer(long initialBytes, boolean concurrent) {
        this.concurrent = concurrent;
        this.initialBytes = initialBytes;
        this.smallestBytes = initialBytes;
    }

    /** Watches this JVM's heap on a daemon thread, if the system property is set. */
    public static void start() {
        if (!Boolean.getBoolean(ENABLED)) {
            return;
        }
        Runtime runtime = Runtime.getRuntime();
        HeapTrimmer trimmer = new HeapTrimmer(runtime.totalMemory(), Boolean.getBoolean(REGULARLY));
        TimerTask check = new TimerTask() {
            @Override
            public void run() {
                if (trimmer.isDue(runtime.totalMemory(), runtime.freeMemory())) {
                    System.gc();
                    trimmer.collected(runtime.totalMemory());
                }
            }
        };
        new Timer("quoin-heap-trimmer", true).schedule(check, INTERVAL_MILLIS, INTERVAL_MILLIS);
    }

    /**
     * A collection is due at once if the heap has outgrown its data. The serial collector grows the heap by just what it moves to the old
     * generation, so its free space shows no garbage, and any growth counts. A concurrent collection is also due regularly while the heap
     * is above its initial size, unless the last regular collections have not changed that size.
     */
    boolean isDue(long heapBytes, long freeBytes) {
        regularWithoutChange = heapBytes == lastBytes ? regularWithoutChange : 0;
        lastBytes = heapBytes;
        checksSinceCollection++;
        boolean outgrown = heapBytes > smallestBytes
                && (!concurrent || freeBytes > YOUNG_BYTES + heapBytes / 100 * FREE_PERCENT_MIN);
        boolean regular = concurrent
                && heapBytes > initialBytes
                && checksSinceCollection >= CHECKS_BETWEEN_REGULAR
                && regularWithoutChange < REGULAR_WITHOUT_CHANGE_MAX;
        if (!outgrown && !regular) {
            smallestBytes = Math.min(smallestBytes, heapBytes);
            return false;
        }
        smallestBytes = heapBytes;
        checksSinceCollection = 0;
        regularWithoutChange += regular ? 1 : 0;
        return true;
    }

    /** A full collection resizes the heap to fit its data, so only growth beyond that size can be garbage. */
    void collected(long heapBytes) {
        if (!concurrent) {
            smallestBytes = heapBytes;
        }
    }
}
