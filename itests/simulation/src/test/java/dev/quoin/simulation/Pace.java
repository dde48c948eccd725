package dev.quoin.simulation;

import java.util.Random;
import java.util.concurrent.TimeUnit;

/** How long things take on one machine. */
final class Pace {

    private static final int HANDOVER_MICROS = 60;
    private static final int SYNC_MICROS = 2_000;
    private static final int LARGE_READ_MILLIS = 40;

    private final Tally tally;
    private final Random random;
    private long syncMicrosMax = SYNC_MICROS;
    private long applyMicrosMax = HANDOVER_MICROS;
    private boolean slowCatchUp;

    Pace(Tally tally, Random random) {
        this.tally = tally;
        this.random = random;
    }

    /** Writes of the log take up to so long. */
    void slowDisk(long millis) {
        syncMicrosMax = TimeUnit.MILLISECONDS.toMicros(millis);
    }

    /** Applying a group of entries takes up to so long. */
    void slowApply(long millis) {
        applyMicrosMax = TimeUnit.MILLISECONDS.toMicros(millis);
    }

    /** Some rounds of catching up watchers take longer than a write, as they do for revisions that really are large. */
    void slowCatchUp() {
        slowCatchUp = true;
    }

    boolean slow() {
        return syncMicrosMax > SYNC_MICROS || applyMicrosMax > HANDOVER_MICROS;
    }

    void normal() {
        syncMicrosMax = SYNC_MICROS;
        applyMicrosMax = HANDOVER_MICROS;
    }

    /** Until an executor that was given something does it. */
    long nanos(String executor) {
        if (slowCatchUp && executor.equals("quoin-watch-catch-up") && random.nextInt(6) == 0) {
            return TimeUnit.MILLISECONDS.toNanos(1L + random.nextInt(LARGE_READ_MILLIS));
        }
        long micros =
                switch (executor) {
                    case "quoin-wal", "quoin-snapshot", "quoin-checkpoint-writer", "quoin-read-wal" -> syncMicrosMax;
                    case "quoin-apply" -> applyMicrosMax;
                    default -> HANDOVER_MICROS;
                };
        long chosen = 1 + (long) (random.nextDouble() * micros);
        if (chosen > SYNC_MICROS) {
            tally.count(executor.equals("quoin-apply") ? Fault.APPLY_SLOW : Fault.DISK_SLOW);
        }
        return TimeUnit.MICROSECONDS.toNanos(chosen);
    }
}
