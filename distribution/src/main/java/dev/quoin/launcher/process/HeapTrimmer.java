package dev.quoin.launcher.process;

import java.util.Timer;
import java.util.TimerTask;

/**
 * Starts a concurrent collection when G1 has grown the heap well beyond the data in it.
 *
 * <p>While the heap is far below its maximum, G1 adds a region after every few young collections, and no option turns that off. It
 * gives regions back only after a marking, which it starts when the heap is nearly full. Without this class, a busy member with a
 * large maximum therefore keeps growing although its data do not.
 */
public final class HeapTrimmer {
    /** A system property. The start script sets it only with options under which {@link System#gc} does not stop the process. */
    private static final String ENABLED = "quoin.trim-heap";

    private static final long INTERVAL_MILLIS = 3_000;

    /** The script's young generation, which is free after each young collection. */
    private static final long YOUNG_BYTES = 48 << 20;

    /** Above the script's {@code MaxHeapFreeRatio}, to which a collection shrinks the heap. */
    private static final int FREE_PERCENT_MIN = 35;

    /** The smallest size of the heap since the last collection that this class started, or since the start. */
    private long smallestBytes = Long.MAX_VALUE;

    HeapTrimmer() {}

    /** Watches this JVM's heap on a daemon thread, if the system property is set. */
    public static void start() {
        if (!Boolean.getBoolean(ENABLED)) {
            return;
        }
        HeapTrimmer trimmer = new HeapTrimmer();
        Runtime runtime = Runtime.getRuntime();
        TimerTask check = new TimerTask() {
            @Override
            public void run() {
                if (trimmer.isDue(runtime.totalMemory(), runtime.freeMemory())) {
                    System.gc();
                }
            }
        };
        new Timer("quoin-heap-trimmer", true).schedule(check, 0, INTERVAL_MILLIS);
    }

    /** A heap that has not grown is left alone: it is at its minimum, or the last collection could not shrink it. */
    boolean isDue(long heapBytes, long freeBytes) {
        boolean due = heapBytes > smallestBytes && freeBytes > YOUNG_BYTES + heapBytes / 100 * FREE_PERCENT_MIN;
        smallestBytes = due ? heapBytes : Math.min(smallestBytes, heapBytes);
        return due;
    }
}
