package dev.quoin.server.background;

import dev.quoin.api.metrics.Meters;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Conditions.Condition;
import dev.quoin.server.request.NoSpaceAlarm;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the free disk space and the replicated state's share of the heap. Where either runs out, it raises NOSPACE unless the
 * other voters are a quorum with room, and it disarms that alarm when the reason has passed. The timer's thread.
 */
public final class SpaceWatch implements Runnable {

    public static final long INTERVAL_MILLIS = 100;

    /**
     * Room for the writes in flight, the alarm and a compaction. It is half of the spare WAL segment that etcd always holds, so
     * with the same disk and data etcd has run out earlier.
     */
    static final long RESERVE_BYTES = 32L << 20;

    /** The other members are asked at once, and then in every fifth run. */
    static final int RUNS_BETWEEN_QUESTIONS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);

    private final LongSupplier freeBytes;
    private final @Nullable HeapLimit heap;
    private final Conditions conditions;
    private final NoSpaceAlarm alarm;
    private volatile boolean diskFull;
    private int pauseRuns;

    public SpaceWatch(
            LongSupplier freeBytes,
            @Nullable HeapLimit heap,
            Conditions conditions,
            NoSpaceAlarm alarm,
            Meters meters) {
        this.freeBytes = freeBytes;
        this.heap = heap;
        this.conditions = conditions;
        this.alarm = alarm;
        meters.gauge(
                "quoin_server_disk_nearly_full",
                "1 while the disk of the WAL or of the store has less than 32 MiB free. 0 otherwise.",
                () -> diskFull ? 1 : 0);
    }

    @Override
    public void run() {
        long free = freeBytes.getAsLong();
        if (free < RESERVE_BYTES && !diskFull) {
            LOG.atWarn()
                    .addKeyValue("usable-bytes", free)
                    .log("the disk is nearly full; free some space, or this member stops when a write fails");
        }
        diskFull = free < RESERVE_BYTES;
        // The margin keeps the alarm from flapping, and lets members that fill up together agree at the first question.
        boolean low = free < 2 * RESERVE_BYTES || (heap != null && heap.nearlyReached());
        conditions.set(Condition.LOW_SPACE, low);
        if (!low) {
            pauseRuns = 0;
            alarm.withdraw();
        } else if (pauseRuns > 0) {
            pauseRuns--;
        } else if (alarm.raised()) {
            pauseRuns = RUNS_BETWEEN_QUESTIONS - 1;
            alarm.withdrawIfQuorumHasRoom();
        } else if (diskFull || (heap != null && !heap.hasRoom())) {
            pauseRuns = RUNS_BETWEEN_QUESTIONS - 1;
            alarm.raiseUnlessQuorumHasRoom(() -> {});
        }
    }
}
