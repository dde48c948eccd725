package dev.quoin.api.mvcc;

/**
 * Two 128-bit checksums that are updated with each write. Members compare them after applying the same Raft entry, to
 * detect diverging state. They are not part of the stored state.
 *
 * @param revision main revision of the last ended transaction
 * @param liveHigh the upper half of the checksum of all existing keys, which covers each key, its revisions, its
 *     version and whether it has a lease
 * @param liveLow the lower half of the checksum of all existing keys
 * @param since the store's revision when it was opened
 * @param writtenHigh the upper half of the checksum of the complete records written after revision {@code since}
 * @param writtenLow the lower half of the checksum of the written records
 */
public record RunningHash(long revision, long liveHigh, long liveLow, long since, long writtenHigh, long writtenLow) {}
