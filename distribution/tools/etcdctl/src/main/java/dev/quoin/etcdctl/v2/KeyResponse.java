package dev.quoin.etcdctl.v2;

import com.google.gson.JsonObject;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.output.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A successful response of {@code /v2/keys}, and its three output formats. */
record KeyResponse(String action, JsonObject node, @Nullable JsonObject previous, long index) {

    static KeyResponse of(Http.Response response) {
        JsonObject json = V2Client.parse(response);
        if (!json.has("node")) {
            throw Exit.error(
                    V2Client.SERVER_ERROR,
                    " " + V2Client.string(json, "errorCode") + ": " + V2Client.string(json, "message") + " ("
                            + V2Client.string(json, "cause") + ") [" + number(json, "index") + "]");
        }
        return new KeyResponse(
                V2Client.string(json, "action"),
                json.getAsJsonObject("node"),
                json.getAsJsonObject("prevNode"),
                response.index());
    }

    boolean isDirectory() {
        return node.has("dir");
    }

    String text(String name) {
        return V2Client.string(node, name);
    }

    void print(V2Client client) {
        Terminal terminal = client.terminal;
        String previousLine = previous == null ? "" : "PrevNode.Value: " + V2Client.string(previous, "value");
        boolean deleted = action.equals("delete");
        switch (client.arguments.text("output")) {
            case "simple" -> terminal.println(deleted ? previousLine : text("value"));
            case "extended" -> {
                terminal.println("Key: " + text("key"));
                terminal.println("Created-Index: " + number(node, "createdIndex"));
                terminal.println("Modified-Index: " + number(node, "modifiedIndex"));
                if (previous != null) {
                    terminal.println(previousLine);
                }
                terminal.println("TTL: " + number(node, "ttl"));
                terminal.println("Index: " + index);
                if (!deleted) {
                    terminal.println("\n" + text("value"));
                }
            }
            case "json" ->
                terminal.println(GoText.json(Json.object(
                        "action", action, "node", json(node), "prevNode", previous == null ? null : json(previous))));
            default -> terminal.warn("Unsupported output format: " + client.arguments.text("output"));
        }
        terminal.flush();
    }

    /** The fields in the order of Go's client, not the server's. */
    private static Map<String, @Nullable Object> json(JsonObject node) {
        Map<String, @Nullable Object> json = Json.object("key", V2Client.string(node, "key"));
        if (node.has("dir")) {
            json.put("dir", true);
        }
        json.put("value", V2Client.string(node, "value"));
        json.put(
                "nodes",
                node.has("nodes")
                        ? V2Client.objects(node, "nodes").stream()
                                .map(KeyResponse::json)
                                .toList()
                        : null);
        json.put("createdIndex", number(node, "createdIndex"));
        json.put("modifiedIndex", number(node, "modifiedIndex"));
        if (node.has("expiration")) {
            json.put("expiration", V2Client.string(node, "expiration"));
        }
        if (number(node, "ttl") != 0) {
            json.put("ttl", number(node, "ttl"));
        }
        return json;
    }

    static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }
}
