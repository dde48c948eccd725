package dev.quoin.api.v2store;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.StoredBytes;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The v2 store, a tree of directories and keys in memory. Only the apply thread may write to it, and any thread may
 * read it. An operation whose conditions are not met throws a {@link V2Exception} with etcd's error code.
 *
 * <p>Paths are absolute and include the root directory: a user's key {@code /foo} has the path {@code /1/foo}. A node
 * whose name starts with an underscore is <em>hidden</em>, and is left out of listings.
 *
 * <p>Expiration times are nanoseconds since 1970 UTC, and 0 means never. When a node is created, a time before the year
 * 2000 also means never. The leader replicates its time in SYNC requests, so that all members expire the same nodes at
 * the same index. A write with {@code refresh} set changes the expiration time, keeps the node's value, and does not
 * notify watchers.
 *
 * <p>A byte of a path or value that is not valid UTF-8 is represented by the unpaired surrogate U+DC00 plus that byte.
 */
@ConsumerType
public interface V2Store {

    /** Returns the index of the last change. Each change increases it by one. */
    long index();

    /**
     * Reads a node and, for a directory, its children except hidden ones.
     *
     * @param recursive whether to include all descendants
     * @param sorted has no effect, because children are always returned in key order
     */
    V2Event get(String path, boolean recursive, boolean sorted) throws V2Exception;

    /**
     * Creates a key or directory, and any missing parent directories. An existing key is replaced, but an existing
     * directory causes an exception.
     */
    V2Event set(String path, boolean directory, String value, long expirationNanos, boolean refresh) throws V2Exception;

    /** Changes the value and expiration time of an existing node. For a directory, the value must be empty. */
    V2Event update(String path, String value, long expirationNanos, boolean refresh) throws V2Exception;

    /**
     * Creates a node, and fails if it already exists.
     *
     * @param unique whether to create the node below the path, named after the tree's next index (etcd's in-order keys)
     */
    V2Event create(String path, boolean directory, String value, boolean unique, long expirationNanos)
            throws V2Exception;

    /**
     * Changes a key if it has the expected value and modification index. An empty expected value, or an expected index
     * of 0, is not compared.
     */
    V2Event compareAndSwap(
            String path, String previousValue, long previousIndex, String value, long expirationNanos, boolean refresh)
            throws V2Exception;

    /**
     * Deletes a node.
     *
     * @param directory whether the node may be an empty directory
     * @param recursive whether the node may be any directory, which is deleted with its descendants
     */
    V2Event delete(String path, boolean directory, boolean recursive) throws V2Exception;

    /** Deletes a key if it has the expected value and modification index, compared as in {@link #compareAndSwap}. */
    V2Event compareAndDelete(String path, String previousValue, long previousIndex) throws V2Exception;

    /** Deletes all nodes that expire at or before a time. */
    void expire(long nowNanos);

    /** Returns whether any node has an expiration time. */
    boolean hasExpiring();

    /** Returns the tree as the JSON that etcd's {@code .snap} files hold. */
    byte[] save();

    /**
     * Captures the tree's current content, which any thread can later write in the format of {@link #save()}. Later
     * changes to the tree do not affect the result.
     */
    default ByteSource snapshot() {
        return StoredBytes.of(save());
    }

    /** Returns the operation counts as the JSON of {@code /v2/stats/store}. */
    byte[] statistics();

    /**
     * Returns whether any node expires at or before the given time. The leader proposes a SYNC request only if one
     * does.
     */
    default boolean hasExpired(long nowNanos) {
        return hasExpiring();
    }

    /**
     * Looks up a node, or returns null if it does not exist. Quoin's store omits the children, and does not count the
     * read in its statistics.
     */
    default @Nullable V2Node peek(String path) {
        try {
            return get(path, false, false).node();
        } catch (V2Exception e) {
            return null;
        }
    }

    /**
     * Registers a watcher for a path and, if {@code recursive} is set, for its descendants except hidden ones. Matching
     * past events are delivered before this method returns. The caller cancels the watch when it no longer needs it.
     *
     * @param stream whether the watch continues after its first event
     * @param since the first index of interest, which may lie in the history; 0 for the next change
     * @throws V2Exception if that index is older than the history
     */
    default V2Watch watch(String path, boolean recursive, boolean stream, long since, V2Watcher watcher)
            throws V2Exception {
        throw new V2Exception(300, "Raft Internal Error", "this v2 store does not support watches", index());
    }

    /** Ends all current watches, and makes future ones end immediately. Call this when the tree is no longer in use. */
    default void endWatches() {}

    /** Returns an upper estimate of the bytes that the nodes take, on the heap or in a snapshot. */
    default long bytes() {
        return 0;
    }

    /** Returns an estimate of the heap bytes used by the nodes and their expiration queue. */
    default long heapBytes() {
        return bytes();
    }

    /** Returns an upper estimate of the heap that the history of events takes. */
    default long historyHeapBytes() {
        return 0;
    }

    /**
     * Returns how much the tree would grow if the value were written, including any missing parent directories. The
     * tree is not changed.
     *
     * @param unique whether the value goes into a new in-order key below the path
     */
    default V2Growth growth(String path, String value, boolean unique) {
        long bytes = (long) path.length() + value.length();
        return new V2Growth(bytes, bytes);
    }

    /** Returns the number of a directory's children, or 0 for any other path. Quoin's store includes hidden ones. */
    default int childCount(String path) {
        try {
            return get(path, false, false).node().nodes().size();
        } catch (V2Exception e) {
            return 0;
        }
    }
}
