package dev.quoin.kubernetes;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;
import java.util.function.LongPredicate;

/**
 * Builds the JSON of one object, and asks for the memory of each part first.
 *
 * <p>Go writes the zeros of plain fields to the wire too, so the {@link TypeTable} decides what is shown: a pointer that is on
 * the wire always, a plain zero unless the field is omitempty, a struct unless it is omitzero.
 */
final class TreeBuilder {
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter MICROSECONDS = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Several times the depth of any built-in type. */
    private static final int DEPTH_MAX = 100;

    /** An estimate of the heap that an empty object, a member or an element takes without its text. */
    private static final int NODE_BYTES = 128;

    private final TypeTable types;
    private final LongPredicate memory;

    TreeBuilder(TypeTable types, LongPredicate memory) {
        this.types = types;
        this.memory = memory;
    }

    private void charge(long bytes) throws DecodingException {
        if (!memory.test(bytes)) {
            throw new DecodingException(Decoder.TOO_LARGE);
        }
    }

    /** Parses JSON text, after a first pass that checks it and counts its parts. */
    JsonElement parse(ByteString utf8) throws IOException, DecodingException {
        if (utf8.isEmpty()) {
            return JsonNull.INSTANCE;
        }
        String text = text(utf8);
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.LENIENT);
        for (JsonToken token = reader.peek(); token != JsonToken.END_DOCUMENT; token = reader.peek()) {
            charge(NODE_BYTES * 3 / 4); // A member and an empty object are two tokens each.
            switch (token) {
                case BEGIN_ARRAY -> reader.beginArray();
                case END_ARRAY -> reader.endArray();
                case BEGIN_OBJECT -> reader.beginObject();
                case END_OBJECT -> reader.endObject();
                default -> reader.skipValue();
            }
        }
        return JsonParser.parseString(text);
    }

    private String text(ByteString utf8) throws DecodingException {
        charge(2L * utf8.size());
        return utf8.toStringUtf8();
    }

    /** Adds the fields of a protobuf message. It is read once for each field of its type. */
    void addFields(JsonObject json, String type, ByteString message, int depth) throws IOException, DecodingException {
        if (depth > DEPTH_MAX) {
            throw new IOException("more than " + DEPTH_MAX + " levels of nesting");
        }
        for (TypeTable.Field field : types.fields(type)) {
            WireField stored = WireField.of(message, field.number());
            boolean present = stored.present();
            boolean pointer = field.type().startsWith("*");
            String target = field.type().substring(pointer ? 1 : 0);
            if (field.name().isEmpty()) {
                if (present || !pointer) {
                    addFields(json, target, stored.bytes(), depth + 1);
                }
                continue;
            }
            JsonElement value = pointer && !present ? JsonNull.INSTANCE : value(target, stored, depth + 1);
            boolean omitted = pointer
                    ? !present && (field.omitEmpty() || field.omitZero())
                    : (field.omitEmpty() && isEmpty(target, value))
                            || (field.omitZero() && value.equals(value(target, WireField.ABSENT, depth + 1)));
            if (!omitted) {
                charge(NODE_BYTES);
                json.add(field.name(), value);
            }
        }
    }

    /** As omitempty sees it: a struct, such as a time or a quantity, is never empty. */
    private static boolean isEmpty(String type, JsonElement value) {
        return switch (type) {
            case "string", "bytes" -> value.isJsonNull() || value.getAsString().isEmpty();
            case "int" -> value.getAsLong() == 0;
            case "bool" -> !value.getAsBoolean();
            default -> value.isJsonNull() && !Character.isLetter(type.charAt(0));
        };
    }

    private JsonElement value(String type, WireField stored, int depth) throws IOException, DecodingException {
        if (type.startsWith("[]")) {
            return list(type.substring(2), stored, depth);
        }
        if (type.startsWith("<>")) {
            return list(type.substring(2), stored.inner(1), depth);
        }
        if (type.startsWith("{}")) {
            return map(type.substring(2), stored, depth);
        }
        return switch (type) {
            case "string" -> new JsonPrimitive(text(stored.bytes()));
            case "bytes" -> stored.delimited() == null ? JsonNull.INSTANCE : base64(stored.bytes());
            case "int" -> new JsonPrimitive(stored.varint());
            case "bool" -> new JsonPrimitive(stored.varint() != 0);
            case "time" -> time(stored, SECONDS);
            case "microtime" -> time(stored, MICROSECONDS);
            case "quantity" ->
                new JsonPrimitive(
                        stored.bytes().isEmpty() ? "0" : text(stored.inner(1).bytes()));
            case "intorstring" ->
                stored.inner(1).varint() == 0
                        ? new JsonPrimitive(stored.inner(2).varint())
                        : new JsonPrimitive(text(stored.inner(3).bytes()));
            case "json" -> parse(stored.inner(1).bytes());
            default -> {
                charge(NODE_BYTES);
                JsonObject struct = new JsonObject();
                addFields(struct, type.replace("*", ""), stored.bytes(), depth);
                yield struct;
            }
        };
    }

    private JsonElement base64(ByteString bytes) throws DecodingException {
        charge(2L * bytes.size());
        return new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    private JsonElement list(String type, WireField stored, int depth) throws IOException, DecodingException {
        JsonArray list = new JsonArray();
        stored.forEach(element -> {
            charge(NODE_BYTES);
            list.add(value(type, element, depth));
        });
        return list.isEmpty() ? JsonNull.INSTANCE : list;
    }

    private JsonElement map(String type, WireField stored, int depth) throws IOException, DecodingException {
        JsonObject map = new JsonObject();
        stored.forEach(entry -> {
            charge(NODE_BYTES);
            map.add(text(entry.inner(1).bytes()), value(type, entry.inner(2), depth));
        });
        return map.isEmpty() ? JsonNull.INSTANCE : map;
    }

    private static JsonElement time(WireField stored, DateTimeFormatter format) throws IOException {
        if (stored.bytes().isEmpty()) {
            return JsonNull.INSTANCE;
        }
        Instant time = Instant.ofEpochSecond(stored.inner(1).varint())
                .plusNanos(stored.inner(2).varint());
        return new JsonPrimitive(format.format(time));
    }
}
