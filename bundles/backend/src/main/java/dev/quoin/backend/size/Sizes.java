package dev.quoin.backend.size;

/**
 * The sizes of a store after one batch, in bytes.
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
