package dev.quoin.wal;

import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * What a log needs around it.
 *
 * @param disk where its files are
 * @param clock measures syncs
 * @param meter takes the measurements
 * @param executor prepares segments off the hot path
 * @param segmentBytes length at which a segment is cut, a multiple of 8
 * @param retained the log that is open without an owner
 * @param cuts by directory, the requests for a new segment
 */
record WalContext(
        Disk disk,
        Clock clock,
        SyncMeter meter,
        Executor executor,
        long segmentBytes,
        RetainedLog retained,
        Map<Path, CompletableFuture<Long>> cuts) {

    WalContext(Disk disk, Clock clock, SyncMeter meter, Executor executor, long segmentBytes, RetainedLog retained) {
        this(disk, clock, meter, executor, segmentBytes, retained, new ConcurrentHashMap<>());
    }

    /** etcd's segment length. */
    static final long SEGMENT_BYTES = 64_000_000;
}
