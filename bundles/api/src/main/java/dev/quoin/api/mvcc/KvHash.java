package dev.quoin.api.mvcc;

/**
 * A hash of the key-value history, as returned by the {@code HashKV} RPC.
 *
 * @param hash the CRC-32C, as an unsigned 32-bit number
 * @param compactRevision the compaction revision when the hash was computed, or -1 before the first compaction
 * @param hashRevision the revision up to which the history was hashed
 * @param currentRevision the store's current revision
 */
public record KvHash(int hash, long compactRevision, long hashRevision, long currentRevision) {}
