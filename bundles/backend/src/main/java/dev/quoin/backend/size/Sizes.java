package dev.quoin.backend.size;

/**
 * The sizes of a store after one batch, in bytes.
 *
 * <p>A switch of the engine, a snapshot from the leader and a rebuild reset {@code total}, as a defragmentation does.
 *
 * @param inUse the keys and values of all records in the buckets that etcd has, without checksums
 * @param total the highest {@code inUse} since the store was made or last rewritten, except during a {@link CompactionLag} that has ended
 */
public record Sizes(long inUse, long total) {}
