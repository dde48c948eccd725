package dev.quoin.api.v2store;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.StoredBytes;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The v2 tree. Paths are absolute and name the root directory too ({@code /1/foo} for a user's key {@code /foo}).
 * Writing belongs to the apply thread; reading to any.
 *
 * <p>Expiration is in nanoseconds since 1970 UTC as in etcd's requests, 0 for never; one before the year 2000 counts as
 * never when a node is made. The leader's SYNC requests carry the time, so that all members expire the same nodes at the
 * same index. {@code refresh} keeps the node's value whatever the given one is, and tells no watcher.
 *
 * <p>A byte of a path or value that is not valid UTF-8 is held as the unpaired surrogate U+DC00 plus that byte.
 */
@ProviderType
public interface V2Store {

    /** Index of the last change. */
    long index();

    /**
     * Reads a node, of a directory also its children but not the hidden ones; {@code recursive} brings the whole tree
     * below it. Children come in key order, asked for or not.
     */
    V2Event get(String path, boolean recursive, boolean sorted) throws V2Exception;

    /** Sets a node, making its parents; a directory where {@code directory}. */
    V2Event set(String path, boolean directory, String value, long expirationNanos, boolean refresh) throws V2Exception;

    /** Changes a node that exists; a directory takes an empty value only. */
    V2Event update(String path, String value, long expirationNanos, boolean refresh) throws V2Exception;

    /** Makes a node that does not exist; {@code unique} makes an in-order key below the path. */
    V2Event create(String path, boolean directory, String value, boolean unique, long expirationNanos)
            throws V2Exception;

    /** Changes a node whose value and index are the expected ones; an empty value and index 0 mean any. */
    V2Event compareAndSwap(
            String path, String previousValue, long previousIndex, String value, long expirationNanos, boolean refresh)
            throws V2Exception;

    /** Deletes a node: a directory only where {@code directory}, one with children only where {@code recursive}. */
    V2Event delete(String path, boolean directory, boolean recursive) throws V2Exception;

    /** Deletes a node whose value and index are the expected ones. */
    V2Event compareAndDelete(String path, String previousValue, long previousIndex) throws V2Exception;

    /** Deletes all nodes that expire at or before a time. */
    void expire(long nowNanos);

    /** Whether any node will expire. */
    boolean hasExpiring();

    /** The tree as the JSON that etcd's {@code .snap} files hold. */
    byte[] save();

    /** As {@link #save()}, to be written later on any thread. Later changes of the tree do not show in it. */
    default ByteSource snapshot() {
        return StoredBytes.of(save());
    }

    /** The operation counts as the JSON of {@code /v2/stats/store}. */
    byte[] statistics();

    /** Whether any node expires at or before a time: only then does the leader propose a SYNC request. */
    default boolean hasExpired(long nowNanos) {
        return hasExpiring();
    }

    /** A node without its children, or null. Not counted in the statistics. */
    default @Nullable V2Node peek(String path) {
        try {
            return get(path, false, false).node();
        } catch (V2Exception e) {
            return null;
        }
    }

    /**
     * Watches a path, and with {@code recursive} all below it that is not hidden.
     *
     * @param stream whether the watch continues after its first event
     * @param since the first index of interest, which may lie in the history; 0 for the next change
     * @throws V2Exception if that index is older than the history
     */
    default V2Watch watch(String path, boolean recursive, boolean stream, long since, V2Watcher watcher)
            throws V2Exception {
        throw new V2Exception(300, "Raft Internal Error", "this v2 store does not support watches", index());
    }

    /** Ends all watches, now and later: the tree is no longer in use. */
    default void endWatches() {}

    /** An upper estimate of the bytes that the nodes take, on the heap or in a snapshot. */
    default long bytes() {
        return 0;
    }

    /** The heap that the nodes take, with their order of expiry. */
    default long heapBytes() {
        return bytes();
    }

    /** An upper estimate of the heap that the history of events takes. */
    default long historyHeapBytes() {
        return 0;
    }

    /**
     * What writing a value would add, with the directories that are missing above it.
     *
     * @param unique whether the value goes into a new in-order key below the path
     */
    default V2Growth growth(String path, String value, boolean unique) {
        long bytes = (long) path.length() + value.length();
        return new V2Growth(bytes, bytes);
    }
}
