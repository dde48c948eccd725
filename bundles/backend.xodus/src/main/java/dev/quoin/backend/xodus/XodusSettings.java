package dev.quoin.backend.xodus;

import dev.quoin.api.shares.MemoryShare;
import jetbrains.exodus.env.EnvironmentConfig;

/** Xodus as a member wants it, with the reasons. */
final class XodusSettings {

    /** Pages of the log on the heap, for commits and the cleaner. Snapshots read through a {@link TrieReader}. */
    private static final long CACHE_BYTES = MemoryShare.ENGINE_CACHE.bytes();

    /** Pages are small, because deletions read nodes at random addresses. */
    static final int CACHE_PAGE_BYTES = 4 << 10;

    private static final int CLEANER_ACQUIRE_MILLIS = 1_000;

    /** As far in the past as can be, so that a wall clock that is set back does not delay a recount. */
    private static final int CLEANER_START_MILLIS = Integer.MIN_VALUE;

    /** How often Xodus's own cleaning job finds that it is suspended. {@link Cleaner} replaces it. */
    private static final int CLEANER_PERIOD_MILLIS = 60_000;

    /** No file is old enough for that job until it is suspended. */
    private static final int FILE_AGE_AT_START = Integer.MAX_VALUE;

    /** Never: the caller asks for syncs, and Xodus would time its own by the wall clock. */
    private static final long SYNC_PERIOD_MILLIS = Long.MAX_VALUE / 2;

    private XodusSettings() {}

    /**
     * @param recount whether the share of live bytes must be counted again, because the last stop was not a proper one
     */
    static EnvironmentConfig forFileSize(int logFileSizeKiB, boolean recount) {
        return new EnvironmentConfig()
                // TrieNode decodes this format. It is the default, which a system property could change.
                .setUseVersion1Format(true)
                .setMemoryUsage(CACHE_BYTES)
                // One cache for each store: the shared one is static and outlives it.
                .setLogCacheShared(false)
                // The non-blocking cache has one slot for all pages of the same 64 KiB.
                .setLogCacheNonBlocking(false)
                .setLogCachePageSize(CACHE_PAGE_BYTES)
                .setLogCacheUseSoftReferences(false)
                .setLogFileSize(logFileSizeKiB)
                .setLogDurableWrite(false)
                .setLogSyncPeriod(SYNC_PERIOD_MILLIS)
                // Wiping the log is Xodus's idea of clearing an invalid one.
                .setLogClearInvalid(false)
                .setLogAllowRemovable(true)
                .setLogAllowRemote(true)
                .setLogAllowRamDisk(true)
                .setGcEnabled(true)
                .setSetting(EnvironmentConfig.GC_START_IN, CLEANER_START_MILLIS)
                .setGcRunPeriod(CLEANER_PERIOD_MILLIS)
                .setGcFileMinAge(FILE_AGE_AT_START)
                .setGcTransactionAcquireTimeout(CLEANER_ACQUIRE_MILLIS)
                .setGcUtilizationFromScratch(recount)
                // Xodus would end old snapshots by the wall clock, and then delete the files that they are reading.
                .setEnvMonitorTxnsExpirationTimeout(0)
                // Closing by force would not save how full each file is.
                .setEnvCloseForcedly(false)
                // The share of live bytes can be had from nowhere else.
                .setEnvGatherStatistics(true)
                .setManagementEnabled(false);
    }
}
