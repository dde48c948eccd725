package dev.quoin.v2.keys;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.gocompat.json.JsonOutput;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns an event into etcd's JSON piece by piece, so that a large listing is never held as text. Does not recurse. */
final class EventEncoder {

    /** A piece ends with the first node that takes it past this length. */
    static final int PIECE_CHARS = 64 << 10;

    private static final int NODE_BYTES = 100;

    /** The names and indexes in a node's JSON. */
    private static final int NODE_CHARS = 64;

    private final JsonOutput json;
    private final Deque<Open> open = new ArrayDeque<>();
    private @Nullable V2Node previous;
    private boolean done;

    /** The values of the next files, if the event does not have them. */
    private final Deque<String> values = new ArrayDeque<>(0);

    private boolean moreValues;

    /** A node whose children are being written. */
    private record Open(V2Node node, Iterator<V2Node> rest) {}

    EventEncoder(V2Event event, boolean withNodes) {
        json = new JsonOutput(withNodes ? valueChars(event.node()) + valueChars(event.previous()) : 0);
        json.begin('{').field("action", event.action());
        if (withNodes) {
            previous = event.previous();
            json.name("node");
            begin(event.node());
        }
    }

    private static int valueChars(@Nullable V2Node node) {
        String value = node == null ? null : node.value();
        return value == null ? 0 : Math.min(value.length(), PIECE_CHARS);
    }

    /** The whole event at once. */
    static byte[] encode(V2Event event) {
        return new EventEncoder(event, true).next(Integer.MAX_VALUE);
    }

    /** The memory that an event holds while it is sent: its nodes and the largest piece. 0 if it is about one piece or less. */
    static long bytesHeld(V2Event event) {
        long nodes = 0;
        long chars = 0;
        long longest = 0;
        Deque<V2Node> rest = new ArrayDeque<>(List.of(event.node()));
        while (!rest.isEmpty()) {
            V2Node node = rest.pop();
            nodes++;
            int length = node.key().length()
                    + Objects.requireNonNullElse(node.value(), "").length();
            chars += NODE_CHARS + length;
            longest = Math.max(longest, length);
            rest.addAll(node.nodes());
        }
        return chars <= PIECE_CHARS ? 0 : nodes * NODE_BYTES + 2 * (PIECE_CHARS + longest);
    }

    static String withoutRoot(String path) {
        return path.startsWith(KeyRequest.ROOT) ? path.substring(KeyRequest.ROOT.length()) : path;
    }

    boolean done() {
        return done;
    }

    /** Gives the values of the next files of a listing; {@code more} says whether others follow. */
    void supply(List<String> next, boolean more) {
        values.addAll(next);
        moreValues = more;
    }

    /** Whether nothing more can be encoded before {@link #supply}. */
    boolean needsValues() {
        return moreValues && values.isEmpty();
    }

    byte[] next(int chars) {
        while (!done && !needsValues() && json.length() < chars) {
            step();
        }
        return json.take();
    }

    private void step() {
        Open top = open.peek();
        V2Node before = previous;
        if (top != null && top.rest.hasNext()) {
            begin(top.rest.next());
        } else if (top != null) {
            open.pop();
            json.end(']');
            end(top.node);
        } else if (before != null) {
            previous = null;
            json.name("prevNode");
            begin(before);
        } else {
            json.end('}').newline();
            done = true;
        }
    }

    private void begin(V2Node node) {
        json.begin('{');
        String key = withoutRoot(node.key());
        if (!key.isEmpty()) {
            json.field("key", key);
        }
        String value = node.value() == null || values.isEmpty() ? node.value() : values.remove();
        if (value != null) {
            json.field("value", value);
        }
        if (node.directory()) {
            json.name("dir").literal("true");
        }
        if (node.expirationNanos() != 0) {
            json.field("expiration", Instant.EPOCH.plusNanos(node.expirationNanos()));
        }
        if (node.ttlSeconds() != 0) {
            json.name("ttl").literal(Long.toString(node.ttlSeconds()));
        }
        if (node.nodes().isEmpty()) {
            end(node);
        } else {
            json.name("nodes").begin('[');
            open.push(new Open(node, node.nodes().iterator()));
        }
    }

    private void end(V2Node node) {
        if (node.modifiedIndex() != 0) {
            json.field("modifiedIndex", node.modifiedIndex());
        }
        if (node.createdIndex() != 0) {
            json.field("createdIndex", node.createdIndex());
        }
        json.end('}');
    }
}
