package dev.quoin.simulation;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.itests.support.TinyThresholds;

/** Gives each thread its own thresholds, because worlds run side by side. */
final class ThreadThresholds {
    private static final ThreadLocal<Long> SEED = ThreadLocal.withInitial(() -> 0L);

    static {
        TinyThresholds.drawFrom(Threshold.class.getClassLoader(), SEED::get);
    }

    private ThreadThresholds() {}

    /** Draws tiny values for the current thread. The seed 0 restores the real ones. */
    static void draw(long seed) {
        SEED.set(seed);
    }
}
