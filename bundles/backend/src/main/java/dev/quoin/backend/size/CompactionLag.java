package dev.quoin.backend.size;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.common.datadir.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a store's compactions lag: from the moment that one is scheduled before the previous one has finished, until all have.
 * That happens to a member that catches up, which applies in seconds what the others applied and compacted in minutes. What it holds
 * meanwhile must not stay in its total size, or it would exceed a quota that the others have kept.
 *
 * @param scheduled the revision of the last scheduled compaction
 * @param finished the revision of the last finished compaction
 * @param totalBefore the total size when the lag began, or {@link #NO_LAG}
 */
record CompactionLag(long scheduled, long finished, long totalBefore) {

    private static final long NO_LAG = -1;
    private static final byte[] SCHEDULED = StoreSchema.SCHEDULED_COMPACTION.getBytes(StandardCharsets.UTF_8);
    private static final byte[] FINISHED = StoreSchema.FINISHED_COMPACTION.getBytes(StandardCharsets.UTF_8);

    static CompactionLag of(BackendSnapshot state) throws BackendException {
        return new CompactionLag(
                revision(state.get(Bucket.META, SCHEDULED)), revision(state.get(Bucket.META, FINISHED)), NO_LAG);
    }

    /** Takes note of a record of {@link Bucket#META}. */
    CompactionLag with(byte[] key, byte[] value) {
        return new CompactionLag(
                Arrays.equals(key, SCHEDULED) ? revision(value) : scheduled,
                Arrays.equals(key, FINISHED) ? revision(value) : finished,
                totalBefore);
    }

    /** Returns the lag after a batch whose records {@code noted} has taken note of, given the total size before that batch. */
    CompactionLag next(CompactionLag noted, long total) {
        boolean begins = noted.scheduled > scheduled && noted.finished < scheduled;
        boolean lags = begins || (totalBefore != NO_LAG && noted.finished < noted.scheduled);
        return new CompactionLag(noted.scheduled, noted.finished, lags ? lasting(total) : NO_LAG);
    }

    /** Returns the part of a total size that stays when the size in use falls. */
    long lasting(long total) {
        return totalBefore == NO_LAG ? total : totalBefore;
    }

    private static long revision(byte @Nullable [] value) {
        return value == null || value.length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(value).getLong();
    }
}
