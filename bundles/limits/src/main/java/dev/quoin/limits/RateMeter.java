package dev.quoin.limits;

import java.util.concurrent.TimeUnit;

/** Events a second, over the last whole window of five seconds. Any thread. */
final class RateMeter {
    private static final int WINDOW_SECONDS = 5;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(WINDOW_SECONDS);

    private long windowBegan;
    private long current;
    private long previous;

    RateMeter(long nanos) {
        windowBegan = nanos;
    }

    synchronized void count(long nanos) {
        advance(nanos);
        current++;
    }

    synchronized double perSecond(long nanos) {
        advance(nanos);
        return (double) previous / WINDOW_SECONDS;
    }

    private void advance(long nanos) {
        long windows = (nanos - windowBegan) / WINDOW_NANOS;
        if (windows > 0) {
            previous = windows == 1 ? current : 0;
            current = 0;
            windowBegan += windows * WINDOW_NANOS;
        }
    }
}
