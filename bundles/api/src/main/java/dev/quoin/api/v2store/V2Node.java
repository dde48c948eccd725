package dev.quoin.api.v2store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a key or directory in a {@link V2Store}.
 *
 * @param key the absolute path, including the root directory ({@code /1} for users' keys)
 * @param value the value, or null for a directory or a deleted node
 * @param directory whether the node is a directory
 * @param expirationNanos the expiration time in nanoseconds since 1970 UTC, or 0 if the node never expires
 * @param ttlSeconds the seconds left by this member's clock when the view was created, rounded up, or 0 if the node
 *     never expires
 * @param nodes the children, if the operation lists them, except hidden ones
 * @param createdIndex the index of the tree at which the node was created
 * @param modifiedIndex the index of the tree at which the node was last changed
 */
public record V2Node(
        String key,
        @Nullable String value,
        boolean directory,
        long expirationNanos,
        long ttlSeconds,
        List<V2Node> nodes,
        long createdIndex,
        long modifiedIndex) {

    /** Creates a node with an immutable copy of the list of children. */
    public V2Node {
        nodes = List.copyOf(nodes);
    }
}
