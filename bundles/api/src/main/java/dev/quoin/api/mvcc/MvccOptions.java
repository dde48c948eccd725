package dev.quoin.api.mvcc;

/**
 * The settings with which an {@link MvccStore} is opened.
 *
 * @param compactionBatchLimit the maximum number of revisions that a compaction deletes in one batch
 * @param compactionSleepMillis pause between two such batches
 * @param minLeaseTtlSeconds the minimum time to live of a lease; etcd uses 1.5 election timeouts, rounded up to whole
 *     seconds
 * @param keepTombstoneAtCompaction whether a compaction keeps a tombstone that lies exactly at its revision (etcd from
 *     3.4.34 and 3.5.16 on)
 * @param hashCompactions whether the history is hashed at each compaction, before its records are deleted (etcd from
 *     3.5 on), which reads all records up to its revision
 * @param persistLeaseCheckpoints whether the remaining time of a checkpoint is stored, so that it outlives a restart
 */
public record MvccOptions(
        int compactionBatchLimit,
        int compactionSleepMillis,
        long minLeaseTtlSeconds,
        boolean keepTombstoneAtCompaction,
        boolean hashCompactions,
        boolean persistLeaseCheckpoints) {

    /** Creates options that persist lease checkpoints and do not hash the history at compactions. */
    public MvccOptions(
            int compactionBatchLimit,
            int compactionSleepMillis,
            long minLeaseTtlSeconds,
            boolean keepTombstoneAtCompaction) {
        this(compactionBatchLimit, compactionSleepMillis, minLeaseTtlSeconds, keepTombstoneAtCompaction, false, true);
    }
}
