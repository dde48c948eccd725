package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.gocompat.json.JsonOutput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the JSON of a {@code .snap} file, field by field as etcd writes it. */
final class TreeEncoder {

    /** Version of the JSON: etcd never wrote another. */
    private static final int VERSION = 2;

    private TreeEncoder() {}

    static void encode(JsonOutput json, FrozenTree saved) {
        json.begin('{').name("Root");
        nodes(json, saved.nodes());
        json.name("WatcherHub").begin('{').name("EventHistory").begin('{');
        queue(json, saved);
        json.field(
                "StartIndex",
                saved.events().isEmpty() ? 0 : saved.events().get(0).node().modifiedIndex());
        json.field("LastIndex", saved.lastIndex());
        json.end('}').end('}');
        json.field("CurrentIndex", saved.index());
        json.name("Stats");
        statistics(json, saved.statistics());
        json.field("CurrentVersion", VERSION);
        json.end('}');
    }

    static JsonOutput statistics(JsonOutput json, Statistics statistics) {
        json.begin('{');
        for (Statistic statistic : Statistic.values()) {
            json.field(statistic.jsonName(), statistics.get(statistic));
        }
        return json.end('}');
    }

    /** Depth first, with a stack of its own: see {@link NodeTree}. */
    private static void nodes(JsonOutput json, List<FrozenTree.Node> nodes) {
        // For each directory that has begun, the children still to come.
        Deque<Integer> open = new ArrayDeque<>();
        for (FrozenTree.Node node : nodes) {
            if (!open.isEmpty()) {
                open.push(open.pop() - 1);
                json.name(NodePath.name(node.path()));
            }
            json.begin('{').field("Path", node.path());
            json.field("CreatedIndex", node.createdIndex());
            json.field("ModifiedIndex", node.modifiedIndex());
            json.field("ExpireTime", Rfc3339.format(node.expirationNanos()));
            json.field("Value", node.value());
            json.name("Children");
            if (node.children() == FrozenTree.FILE) {
                json.literal("null").end('}');
            } else {
                json.begin('{');
                open.push(node.children());
            }
            while (!open.isEmpty() && open.element() == 0) {
                open.pop();
                json.end('}').end('}');
            }
        }
    }

    /** A ring of fixed size, with null where there is no event yet. */
    private static void queue(JsonOutput json, FrozenTree saved) {
        int size = saved.events().size();
        int back = saved.ringBack();
        @Nullable V2Event[] ring = new @Nullable V2Event[EventHistory.EVENTS_MAX];
        int front = Math.floorMod(back - size, EventHistory.EVENTS_MAX);
        int at = front;
        for (V2Event event : saved.events()) {
            ring[at] = event;
            at = (at + 1) % EventHistory.EVENTS_MAX;
        }
        json.name("Queue").begin('{').name("Events").begin('[');
        for (V2Event event : ring) {
            if (event == null) {
                json.literal("null");
            } else {
                event(json, event);
            }
        }
        json.end(']').field("Size", size);
        json.field("Front", front).field("Back", back);
        json.field("Capacity", EventHistory.EVENTS_MAX).end('}');
    }

    private static void event(JsonOutput json, V2Event event) {
        json.begin('{').field("action", event.action());
        json.name("node");
        node(json, event.node());
        V2Node previous = event.previous();
        if (previous != null) {
            json.name("prevNode");
            node(json, previous);
        }
        if (event.refresh()) {
            json.name("refresh").literal("true");
        }
        json.end('}');
    }

    private static void node(JsonOutput json, V2Node node) {
        json.begin('{').field("key", node.key());
        String value = node.value();
        if (value != null) {
            json.field("value", value);
        }
        if (node.directory()) {
            json.name("dir").literal("true");
        }
        if (node.expirationNanos() != 0) {
            json.field("expiration", Rfc3339.format(node.expirationNanos()));
        }
        if (node.ttlSeconds() != 0) {
            json.name("ttl").literal(Long.toString(node.ttlSeconds()));
        }
        if (!node.nodes().isEmpty()) {
            json.name("nodes").begin('[');
            for (V2Node child : node.nodes()) {
                node(json, child);
            }
            json.end(']');
        }
        if (node.modifiedIndex() != 0) {
            json.field("modifiedIndex", node.modifiedIndex());
        }
        if (node.createdIndex() != 0) {
            json.field("createdIndex", node.createdIndex());
        }
        json.end('}');
    }
}
