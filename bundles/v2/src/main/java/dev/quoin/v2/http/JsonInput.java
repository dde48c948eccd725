package dev.quoin.v2.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object, read as Go reads one into a struct: names match in any case, null is the same as absent, unknown members
 * are ignored, and a member of the wrong type is an error. All methods throw {@link JsonParseException}.
 */
public final class JsonInput {

    private final JsonObject object;

    private JsonInput(JsonObject object) {
        this.object = object;
    }

    public static JsonInput parse(byte[] utf8) {
        return parse(new String(utf8, StandardCharsets.UTF_8));
    }

    /** Reads the first value of a text. */
    public static JsonInput parse(String text) {
        if (text.isBlank()) {
            throw new JsonParseException("unexpected end of JSON input");
        }
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        JsonElement value;
        try {
            value = JsonParser.parseReader(reader);
        } catch (JsonParseException e) {
            throw new JsonParseException("invalid JSON at " + reader.getPath(), e);
        }
        return value.isJsonNull() ? new JsonInput(new JsonObject()) : of(value, "the body");
    }

    /** A string; empty if it is absent. */
    public String text(String name) {
        return text(member(name), name);
    }

    /** An array of strings; null if it is absent. */
    public @Nullable List<String> texts(String name) {
        JsonElement value = member(name);
        if (value.isJsonNull()) {
            return null;
        }
        if (!value.isJsonArray()) {
            throw new JsonParseException(name + " must be an array of strings");
        }
        return value.getAsJsonArray().asList().stream()
                .map(element -> text(element, name))
                .toList();
    }

    /** An object; null if it is absent. */
    public @Nullable JsonInput object(String name) {
        JsonElement value = member(name);
        return value.isJsonNull() ? null : of(value, name);
    }

    private JsonElement member(String name) {
        JsonElement found = JsonNull.INSTANCE;
        for (Map.Entry<String, JsonElement> member : object.entrySet()) {
            if (member.getKey().equalsIgnoreCase(name)) {
                found = member.getValue();
            }
        }
        return found;
    }

    private static JsonInput of(JsonElement value, String name) {
        if (!value.isJsonObject()) {
            throw new JsonParseException(name + " must be a JSON object");
        }
        return new JsonInput(value.getAsJsonObject());
    }

    private static String text(JsonElement value, String name) {
        if (value.isJsonNull()) {
            return "";
        }
        if (!value.isJsonPrimitive() || !value.getAsJsonPrimitive().isString()) {
            throw new JsonParseException(name + " must be a string");
        }
        return value.getAsString();
    }
}
