package dev.quoin.v2store;

import dev.quoin.api.env.HeapSizes;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import org.jspecify.annotations.Nullable;

/** What nodes and events take: on the heap, and as the v2 quota counts them, which covers the JSON of a snapshot. */
final class Footprint {

    private static final int NODE_BYTES = 200;

    /** Beside its strings: the node (56), its entry in its directory (40), and its entry in the order of expiry (40). */
    private static final int NODE_HEAP_BYTES = 136;

    /** A directory's map and the view of its values. */
    private static final int DIRECTORY_HEAP_BYTES = 64;

    private Footprint() {}

    /** A node as the quota counts it. */
    static long quota(TreeNode node) {
        return quota(json(node.path)) + TextSize.json(node.valueSize);
    }

    /** A node without a value, whose path takes so many bytes as JSON. */
    static long quota(long pathBytes) {
        return NODE_BYTES + 2 * pathBytes;
    }

    /** A node on the heap. */
    static long heap(TreeNode node) {
        return heap(node.path, TextSize.heap(node.value, node.valueSize), node.isDirectory());
    }

    private static long heap(String path, long valueBytes, boolean directory) {
        return NODE_HEAP_BYTES
                + (directory ? DIRECTORY_HEAP_BYTES : 0)
                + HeapSizes.string(path)
                + HeapSizes.string(NodePath.name(path))
                + valueBytes;
    }

    /** A directory, which takes more than a file without a value, whose path takes so many bytes on the heap. */
    static long directoryHeap(long pathBytes, String name) {
        return heap("", HeapSizes.string(""), true)
                + (HeapSizes.array(pathBytes) - HeapSizes.array(0))
                + (HeapSizes.string(name) - HeapSizes.string(""));
    }

    /** An event on the heap or in a snapshot, whichever is more, as if it shared no string with the tree or another event. */
    static long of(V2Event event) {
        return of(event.node()) + of(event.previous());
    }

    private static long of(@Nullable V2Node node) {
        if (node == null) {
            return 0;
        }
        String value = node.value();
        long bytes = NODE_BYTES + larger(node.key()) + (value == null ? 0 : larger(value));
        for (V2Node child : node.nodes()) {
            bytes += of(child);
        }
        return bytes;
    }

    private static long larger(String text) {
        int size = TextSize.of(text);
        return Math.max(TextSize.json(size), TextSize.heap(text, size));
    }

    /** Escapes take up to six bytes a character. */
    static long json(String text) {
        return TextSize.json(TextSize.of(text));
    }
}
