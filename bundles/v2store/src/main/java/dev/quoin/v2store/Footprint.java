package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import org.jspecify.annotations.Nullable;

/** Upper estimates of what nodes and events take, on the heap or in the JSON of a snapshot, whichever is more. */
final class Footprint {

    private static final int NODE_BYTES = 200;

    private Footprint() {}

    static long of(TreeNode node) {
        return NODE_BYTES + 2 * of(node.path) + of(node.value);
    }

    static long of(V2Event event) {
        return of(event.node()) + of(event.previous());
    }

    private static long of(@Nullable V2Node node) {
        if (node == null) {
            return 0;
        }
        String value = node.value();
        return NODE_BYTES + of(node.key()) + (value == null ? 0 : of(value));
    }

    /** Escapes take up to six bytes a character. */
    static long of(String text) {
        long bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\' || c == '\n') {
                bytes += 1;
            } else if (c < ' ' || c == '<' || c == '>' || c == '&' || Character.isSurrogate(c)) {
                bytes += 5;
            } else if (c > 0x7f) {
                bytes += 2;
            }
        }
        return bytes;
    }
}
