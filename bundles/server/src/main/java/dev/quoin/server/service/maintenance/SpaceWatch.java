package dev.quoin.server.service.maintenance;

import dev.quoin.api.metrics.Meters;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Conditions.Condition;
import dev.quoin.server.proposal.NoSpaceAlarm;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the free disk space and the replicated state's share of the heap. If either runs out, it raises NOSPACE unless the
 * other voters that have room form a quorum, and it disarms that alarm when the reason has passed. The timer's thread.
 *
 * <p>Reserved space counts as free, and another voter has room with 64 MiB free. If other files have filled the disk,
 * the limit of 32 MiB is lower: the member first uses about half of the space that they left, but keeps 512 KiB free.
 */
public final class SpaceWatch implements Runnable {

    public static final long INTERVAL_MILLIS = 100;

    /** Room for the writes in flight, the alarm and a compaction, on a disk that this member's own writes fill. */
    static final long RESERVE_BYTES = 32L << 20;

    /** Room for the alarm alone. etcd serves on a disk that another file has nearly filled, for as long as its writes fit. */
    static final long RESERVE_BYTES_MIN = 512L << 10;

    /** The other members are asked at once, and then in every fifth run. */
    static final int RUNS_BETWEEN_QUESTIONS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);

    private final LongSupplier freeBytes;
    private final boolean diskAlarm;
    private final LongSupplier logBytes;
    private final @Nullable HeapLimit heap;
    private final Conditions conditions;
    private final NoSpaceAlarm alarm;
    private volatile boolean diskFull;
    private int pauseRuns;

    /** The size of the log when the disk last had room, or an alarm was last in force. */
    private long logBytesBefore;

    /**
     * @param diskAlarm false leaves only the warning and the metric for a full disk
     * @param logBytes what this member has written to its log since it started
     */
    public SpaceWatch(
            LongSupplier freeBytes,
            boolean diskAlarm,
            LongSupplier logBytes,
            @Nullable HeapLimit heap,
            Conditions conditions,
            NoSpaceAlarm alarm,
            Meters meters) {
        this.freeBytes = freeBytes;
        this.diskAlarm = diskAlarm;
        this.logBytes = logBytes;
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
        long usable = freeBytes.getAsLong();
        if (usable < RESERVE_BYTES && !diskFull) {
            LOG.atWarn()
                    .addKeyValue("usable-bytes", usable)
                    .log("the disk is nearly full; free some space, or this member stops when a write fails");
        }
        diskFull = usable < RESERVE_BYTES;
        long free = diskAlarm ? usable : Long.MAX_VALUE;
        long written = logBytes.getAsLong();
        if (free >= 2 * RESERVE_BYTES || alarm.raised()) {
            logBytesBefore = written;
        }
        // A write goes to the log and to the store, so the member stops at about half of the space that it has found.
        long reserve = Math.min(RESERVE_BYTES, RESERVE_BYTES_MIN + 2 * (written - logBytesBefore));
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
        } else if (free < reserve || (heap != null && !heap.hasRoom())) {
            pauseRuns = RUNS_BETWEEN_QUESTIONS - 1;
            alarm.raiseUnlessQuorumHasRoom(() -> {});
        }
    }
}
