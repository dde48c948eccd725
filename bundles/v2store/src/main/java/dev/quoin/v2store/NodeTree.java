package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Growth;
import dev.quoin.common.v2.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and when they expire. Walks use a stack of their own: the depth of a tree is the clients' choice and must not
 * be bounded by the thread's.
 */
final class NodeTree {

    private final TreeNode root;
    private final Expirations expirations = new Expirations();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong heapBytes = new AtomicLong();

    NodeTree(TreeNode root) {
        this.root = root;
        walk(root, this::added);
    }

    TreeNode root() {
        return root;
    }

    Expirations expirations() {
        return expirations;
    }

    /** The node at a clean path. */
    TreeNode find(String path, long index) throws V2Exception {
        TreeNode node = root;
        for (String name : NodePath.names(path)) {
            if (!node.isDirectory()) {
                throw ErrorCode.NOT_A_DIRECTORY.at(node.path, index);
            }
            TreeNode child = node.child(name);
            if (child == null) {
                throw ErrorCode.KEY_NOT_FOUND.at(NodePath.child(node.path, name), index);
            }
            node = child;
        }
        return node;
    }

    /** The directory that will hold a node at a clean path; makes what is missing on the way. */
    TreeNode makeParents(String path, long index) throws V2Exception {
        TreeNode node = root;
        List<String> names = NodePath.names(path);
        for (String name : names.subList(0, names.size() - 1)) {
            TreeNode child = node.child(name);
            if (child == null) {
                child = new TreeNode(NodePath.child(node.path, name), true, "", index + 1, 0);
                add(node, child);
            } else if (!child.isDirectory()) {
                throw ErrorCode.NOT_A_DIRECTORY.at(child.path, index);
            }
            node = child;
        }
        return node;
    }

    /** Puts a node into its directory, in place of the one that has its name. */
    void add(TreeNode directory, TreeNode node) {
        TreeNode replaced = directory.child(NodePath.name(node.path));
        if (replaced != null) {
            removed(replaced);
        }
        directory.adopt(node);
        added(node);
    }

    /** Takes a node out with all below it. */
    void remove(TreeNode node) {
        walk(node, this::removed);
        TreeNode parent = node.parent;
        if (parent != null && parent.children != null) {
            parent.children.remove(node.key());
        }
    }

    void setValue(TreeNode node, String value) {
        count(node, -1);
        node.value = value;
        node.valueSize = TextSize.of(value);
        count(node, 1);
    }

    /** Any thread. */
    long bytes() {
        return bytes.get();
    }

    /** Any thread. */
    long heapBytes() {
        return heapBytes.get();
    }

    /** What setting a clean path adds at most. Takes time linear in the path, although the nodes on it take its square. */
    V2Growth growth(String path, String value, int valueSize) {
        TreeNode node = root;
        long prefixChars = 0;
        long bytes = 0;
        long heap = 0;
        long prefixJson = 0;
        int charBytes = 1;
        for (String name : NodePath.names(path)) {
            node = node == null ? null : node.child(name);
            prefixChars += 1 + name.length();
            int nameSize = TextSize.of(name);
            prefixJson += 1 + TextSize.json(nameSize);
            charBytes = Math.max(charBytes, TextSize.charBytes(nameSize));
            if (node == null) {
                bytes += Footprint.quota(prefixJson);
                heap += Footprint.directoryHeap(prefixChars * charBytes, name);
            }
        }
        String present = node == null ? "" : node.value;
        int presentSize = node == null ? 0 : node.valueSize;
        return new V2Growth(
                bytes + TextSize.json(valueSize) - TextSize.json(presentSize),
                heap + TextSize.heap(value, valueSize) - TextSize.heap(present, presentSize));
    }

    /** The node at a clean path, or null. */
    @Nullable
    TreeNode lookUp(String path) {
        TreeNode node = root;
        for (String name : NodePath.names(path)) {
            node = node.child(name);
            if (node == null) {
                return null;
            }
        }
        return node;
    }

    int childCount(String path) {
        TreeNode node = lookUp(path);
        return node == null || node.children == null ? 0 : node.children.size();
    }

    private void added(TreeNode node) {
        expirations.add(node);
        count(node, 1);
    }

    private void removed(TreeNode node) {
        expirations.remove(node);
        count(node, -1);
    }

    private void count(TreeNode node, int sign) {
        bytes.addAndGet(sign * Footprint.quota(node));
        heapBytes.addAndGet(sign * Footprint.heap(node));
    }

    static void walk(TreeNode from, Visitor visitor) {
        Deque<TreeNode> open = new ArrayDeque<>();
        @Nullable TreeNode node = from;
        while (node != null) {
            visitor.visit(node);
            if (node.children != null) {
                open.addAll(node.children.values());
            }
            node = open.pollLast();
        }
    }

    interface Visitor {
        void visit(TreeNode node);
    }
}
