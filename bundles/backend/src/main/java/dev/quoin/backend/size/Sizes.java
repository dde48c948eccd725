package dev.quoin.backend.size;

/**
 * The sizes of a store after one batch, in bytes.
 *
 * <p>A switch of the engine, a snapshot from the leader and a rebuild reset {@code total}, as a defragmentation does.
 *
 * @param inUse the keys and values of all records in the buckets that etcd has, without checksums
 * @param total the highest {@code inUse} since the store was made or last rewritten
 */
public record Sizes(long inUse, long total) {

    /** The sizes after a batch that leaves {@code bytes} in use. */
    Sizes with(long bytes) {
        return new Sizes(bytes, Math.max(total, bytes));
    }
}
