package dev.quoin.common.datadir;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The revision at which a history starts again, after a restore or a forced new cluster.
 *
 * <p>Clients may have seen revisions that the data lacks, also those of an earlier restart from the same data, of which nothing is left. So the
 * revision comes from the clock, which advances faster than a cluster writes on average. It is therefore above every revision that has been given
 * out, whichever copy of the data the restart begins with.
 */
public final class RestartRevision {
    /** More revisions than a cluster writes between a backup and its restore. It is added where the clock cannot be used. */
    public static final long STEP = 1_000_000_000;

    /** The highest revision that is chosen. It leaves room for writes in the key index, and is far below the 2^53 that a JSON number can hold. */
    public static final long MAX = 1L << 44;

    private static final long EPOCH_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /** At this rate, the clock reaches {@link #MAX} in the year 2053. */
    private static final long REVISIONS_PER_MILLI = 20;

    /** A clock that is this close to the epoch has not been set. */
    private static final long CLOCK_MIN = 100 * STEP;

    /** The clock passes this in 50 seconds. It would need 14 hours for {@link #STEP}, and another restore in that time would go back. */
    private static final long STEP_ON_THE_CLOCK = 1_000_000;

    private static final int KEY_BYTES = 17;

    private RestartRevision() {}

    /**
     * Returns the revision for a member that is alone, or that proposes one to the others.
     *
     * @param latest the revision of the data
     */
    public static long alone(long latest, long wallMillis) {
        long ofClock = ofClock(wallMillis);
        // Data that is ahead of the clock shows that the clock is behind, or that the cluster writes faster.
        return ofClock > Math.max(latest, CLOCK_MIN) && ofClock <= MAX ? ofClock : latest + STEP;
    }

    /**
     * Returns the revision for members that are restored separately. It depends on the data alone, so that all get the same. They replace it at
     * their first start, unless one of them is etcd.
     */
    public static long separately(long latest) {
        return latest + (latest > CLOCK_MIN ? STEP_ON_THE_CLOCK : STEP);
    }

    /** Whether {@link #separately} may have taken this revision past the clock, which then catches up within a minute. */
    public static boolean isJustAheadOfClock(long revision, long wallMillis) {
        long lead = revision - ofClock(wallMillis);
        return lead >= 0 && lead <= STEP_ON_THE_CLOCK;
    }

    private static long ofClock(long wallMillis) {
        return (wallMillis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    }

    /**
     * Returns a revision as a key of the bucket {@code key}. As in etcd, a store is raised to it by an empty record under this key, and by
     * this key as the value of {@link StoreSchema#SCHEDULED_COMPACTION}.
     */
    public static byte[] key(long revision) {
        return ByteBuffer.allocate(KEY_BYTES).putLong(revision).put((byte) '_').array();
    }
}
