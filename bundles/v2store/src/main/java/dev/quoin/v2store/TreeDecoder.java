package dev.quoin.v2store;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the JSON of a {@code .snap} file. Unknown fields are ignored. */
final class TreeDecoder {

    private final JsonReader json;
    private final Statistics statistics = new Statistics();
    private final EventRing ring;
    private @Nullable TreeNode root;
    private long index;
    private long size;
    private long front;
    private long back;
    private long lastIndex;

    private TreeDecoder(InputStream bytes, long historyBytesMax) {
        ring = new EventRing(historyBytesMax);
        json = new JsonReader(new InputStreamReader(bytes, StandardCharsets.UTF_8));
        json.setStrictness(Strictness.STRICT);
        // Clients choose the depth of the tree, and neither Gson's reader nor NodeDraft recurses.
        json.setNestingLimit(Integer.MAX_VALUE);
    }

    static SavedTree decode(InputStream bytes, long historyBytesMax) throws IOException {
        try {
            return new TreeDecoder(bytes, historyBytesMax).tree();
        } catch (MalformedJsonException | EOFException | IllegalStateException | NumberFormatException e) {
            String problem = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new IOException("v2 tree is not valid JSON in etcd's format: " + problem, e);
        }
    }

    /** An integer, unsigned or negative. */
    static long number(JsonReader json) throws IOException {
        String literal = json.nextString();
        return literal.startsWith("-") ? Long.parseLong(literal) : Long.parseUnsignedLong(literal);
    }

    /** Consumes a null; false if the next value is something else. */
    static boolean skipNull(JsonReader json) throws IOException {
        boolean isNull = json.peek() == JsonToken.NULL;
        if (isNull) {
            json.nextNull();
        }
        return isNull;
    }

    private SavedTree tree() throws IOException {
        json.beginObject();
        while (json.hasNext()) {
            switch (json.nextName()) {
                case "Root" -> root = NodeDraft.read(json);
                case "WatcherHub" -> watcherHub();
                case "CurrentIndex" -> index = number(json);
                case "Stats" -> statistics();
                default -> json.skipValue();
            }
        }
        json.endObject();
        if (root == null || !root.isDirectory()) {
            throw new IOException("v2 tree has no root directory");
        }
        return new SavedTree(root, ring.history(size, front, back, lastIndex), statistics, index);
    }

    private void statistics() throws IOException {
        json.beginObject();
        while (json.hasNext()) {
            String name = json.nextName();
            long count = number(json);
            for (Statistic statistic : Statistic.values()) {
                if (statistic.jsonName().equals(name)) {
                    statistics.set(statistic, count);
                }
            }
        }
        json.endObject();
    }

    private void watcherHub() throws IOException {
        json.beginObject();
        while (json.hasNext()) {
            switch (json.nextName()) {
                case "EventHistory", "Queue" -> watcherHub();
                case "Events" -> events();
                case "Size" -> size = number(json);
                case "Front" -> front = number(json);
                case "Back" -> back = number(json);
                case "LastIndex" -> lastIndex = number(json);
                default -> json.skipValue();
            }
        }
        json.endObject();
    }

    private void events() throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            ring.add(skipNull(json) ? null : event());
        }
        json.endArray();
    }

    private V2Event event() throws IOException {
        String action = "";
        V2Node node = null;
        V2Node previous = null;
        boolean refresh = false;
        json.beginObject();
        while (json.hasNext()) {
            switch (json.nextName()) {
                case "action" -> action = json.nextString();
                case "node" -> node = node();
                case "prevNode" -> previous = node();
                case "refresh" -> refresh = json.nextBoolean();
                default -> json.skipValue();
            }
        }
        json.endObject();
        if (node == null) {
            throw new IOException("v2 tree has an event without a node");
        }
        return new V2Event(action, node, previous, refresh, node.modifiedIndex());
    }

    private V2Node node() throws IOException {
        String key = "";
        String value = null;
        boolean directory = false;
        long expiration = 0;
        long ttl = 0;
        List<V2Node> nodes = new ArrayList<>();
        long created = 0;
        long modified = 0;
        json.beginObject();
        while (json.hasNext()) {
            switch (json.nextName()) {
                case "key" -> key = json.nextString();
                case "value" -> value = json.nextString();
                case "dir" -> directory = json.nextBoolean();
                case "expiration" -> expiration = Rfc3339.parse(json.nextString());
                case "ttl" -> ttl = number(json);
                case "nodes" -> nodes(nodes);
                case "modifiedIndex" -> modified = number(json);
                case "createdIndex" -> created = number(json);
                default -> json.skipValue();
            }
        }
        json.endObject();
        return new V2Node(key, value, directory, expiration, ttl, nodes, created, modified);
    }

    private void nodes(List<V2Node> target) throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            target.add(node());
        }
        json.endArray();
    }
}
