package dev.quoin.v2store;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.gocompat.json.JsonOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * A tree at one index, to be encoded while the tree changes. It shares paths, values and events with the tree.
 *
 * @param nodes depth first: each directory is followed by what is below it
 * @param events the history, oldest first
 * @param ringBack place of the next event in etcd's ring
 * @param lastIndex index of the newest event
 */
record FrozenTree(
        List<Node> nodes, List<V2Event> events, int ringBack, long lastIndex, Statistics statistics, long index)
        implements ByteSource {

    /** The number of children of a node that is no directory. */
    static final int FILE = -1;

    record Node(String path, String value, long createdIndex, long modifiedIndex, long expirationNanos, int children) {}

    /** The tree must not change meanwhile. */
    static FrozenTree of(TreeNode root, EventHistory history, Statistics statistics, long index) {
        List<Node> nodes = new ArrayList<>();
        Deque<Iterator<TreeNode>> open = new ArrayDeque<>();
        open.push(List.of(root).iterator());
        while (!open.isEmpty()) {
            if (!open.element().hasNext()) {
                open.pop();
                continue;
            }
            TreeNode node = open.element().next();
            int children = node.children == null ? FILE : node.children.size();
            nodes.add(new Node(
                    node.path, node.value, node.createdIndex, node.modifiedIndex, node.expirationNanos, children));
            if (node.children != null) {
                open.push(node.children.values().iterator());
            }
        }
        return new FrozenTree(
                nodes,
                List.copyOf(history.events()),
                history.ringBack(),
                history.lastIndex(),
                statistics.copy(),
                index);
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        JsonOutput.stream(target, json -> TreeEncoder.encode(json, this));
    }

    /** A tree that can change again. */
    SavedTree thaw(long historyBytesMax) {
        Deque<TreeNode> parents = new ArrayDeque<>();
        TreeNode root = thaw(nodes.get(0), parents);
        for (Node frozen : nodes.subList(1, nodes.size())) {
            TreeNode parent = parents.pop();
            parent.adopt(thaw(frozen, parents));
        }
        EventHistory history = new EventHistory(historyBytesMax);
        events.forEach(history::add);
        history.continueAt(ringBack, lastIndex);
        return new SavedTree(root, history, statistics.copy(), index);
    }

    /** Pushes the node once for each of its children. */
    private static TreeNode thaw(Node frozen, Deque<TreeNode> parents) {
        TreeNode node = new TreeNode(
                frozen.path, frozen.children != FILE, frozen.value, frozen.createdIndex, frozen.expirationNanos);
        node.modifiedIndex = frozen.modifiedIndex;
        for (int i = 0; i < frozen.children; i++) {
            parents.push(node);
        }
        return node;
    }
}
