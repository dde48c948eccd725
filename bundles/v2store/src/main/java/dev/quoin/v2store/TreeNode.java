package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file or directory of the tree. Invariant: a directory's value is empty. */
final class TreeNode {

    private static final long SECOND_NANOS = 1_000_000_000L;

    final String path;
    final long createdIndex;

    @Nullable
    TreeNode parent;

    /** Children by the {@link NodePath#sortKey} of their names, or null for a file. */
    final @Nullable NavigableMap<String, TreeNode> children;

    long modifiedIndex;

    /** Nanoseconds since 1970, 0 for never. */
    long expirationNanos;

    String value;

    /** The {@link TextSize} of the value. */
    int valueSize;

    TreeNode(String path, boolean directory, String value, long createdIndex, long expirationNanos) {
        this.path = path;
        this.children = directory ? new TreeMap<>() : null;
        this.value = value;
        this.valueSize = TextSize.of(value);
        this.createdIndex = createdIndex;
        this.modifiedIndex = createdIndex;
        this.expirationNanos = expirationNanos;
    }

    /** Makes a node a child of this directory, in place of the one that has its name. */
    void adopt(TreeNode child) {
        if (children == null) {
            throw new IllegalStateException(path + " is not a directory");
        }
        children.put(child.key(), child);
        child.parent = this;
    }

    /** The node's key among its parent's {@link #children}. */
    String key() {
        return NodePath.sortKey(NodePath.name(path));
    }

    boolean isDirectory() {
        return children != null;
    }

    boolean isPermanent() {
        return expirationNanos == 0;
    }

    /** The child of this name, or null; of a directory. */
    @Nullable
    TreeNode child(String name) {
        return children == null ? null : children.get(NodePath.sortKey(name));
    }

    /** What clients see of the node, without children. */
    V2Node view(long nowNanos) {
        return view(path, List.of(), nowNanos);
    }

    /** What clients see of the node under the path they gave, with its children and, if asked for, theirs. */
    V2Node listing(String asPath, boolean recursive, long nowNanos) {
        if (children == null) {
            return view(asPath, List.of(), nowNanos);
        }
        Deque<Listed> open = new ArrayDeque<>();
        open.push(new Listed(this, children.values().iterator(), new ArrayList<>()));
        while (true) {
            Listed top = open.element();
            if (top.rest.hasNext()) {
                TreeNode child = top.rest.next();
                if (NodePath.hidden(child.path)) {
                    continue;
                }
                if (recursive && child.children != null) {
                    open.push(new Listed(child, child.children.values().iterator(), new ArrayList<>()));
                } else {
                    top.views.add(child.view(nowNanos));
                }
            } else if (open.size() == 1) {
                return view(asPath, top.views, nowNanos);
            } else {
                open.pop();
                open.element().views.add(top.directory.view(top.directory.path, top.views, nowNanos));
            }
        }
    }

    /** A directory whose listing is being made. */
    private record Listed(TreeNode directory, Iterator<TreeNode> rest, List<V2Node> views) {}

    private V2Node view(String asPath, List<V2Node> nodes, long nowNanos) {
        return new V2Node(
                asPath,
                isDirectory() ? null : value,
                isDirectory(),
                expirationNanos,
                ttlSeconds(expirationNanos, nowNanos),
                nodes,
                createdIndex,
                modifiedIndex);
    }

    /** Seconds left, rounded up; 0 for never. */
    static long ttlSeconds(long expirationNanos, long nowNanos) {
        if (expirationNanos == 0) {
            return 0;
        }
        long left = expirationNanos - nowNanos;
        return left / SECOND_NANOS + (left % SECOND_NANOS > 0 ? 1 : 0);
    }
}
