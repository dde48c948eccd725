package dev.quoin.kubernetes;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * Decodes a stored value to the JSON that Go's encoder makes of the same object.
 *
 * <p>Go writes the zeros of plain fields to the wire too, so the {@link TypeTable} decides what is shown: a pointer that is on
 * the wire always, a plain zero unless the field is omitempty, a struct unless it is omitzero.
 */
public final class Decoder {
    private static final ByteString PROTOBUF = ByteString.copyFromUtf8("k8s\0");
    private static final ByteString ENCRYPTED = ByteString.copyFromUtf8("k8s:enc:");
    private static final ByteString JSON = ByteString.copyFromUtf8("{");
    private static final ByteString CBOR = ByteString.fromHex("d9d9f7");
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter MICROSECONDS = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Several times the depth of any built-in type. */
    private static final int DEPTH_MAX = 100;

    private final TypeTable types;

    /** Reads the table of types. A decoder is for one thread at a time. */
    public Decoder() throws IOException {
        this.types = TypeTable.load();
    }

    public StoredObject decode(ByteString value) throws DecodingException {
        try {
            if (value.startsWith(PROTOBUF)) {
                return envelope(UnknownFieldSet.parseFrom(value.substring(PROTOBUF.size())));
            }
            if (value.startsWith(JSON)) {
                return json(value);
            }
        } catch (IOException | JsonParseException | DateTimeException e) {
            throw new DecodingException("the value is malformed: " + e.getMessage(), e);
        }
        if (value.startsWith(ENCRYPTED)) {
            String head = value.substring(ENCRYPTED.size(), Math.min(value.size(), 40))
                    .toStringUtf8();
            throw new DecodingException(
                    "the value is encrypted at rest (provider " + head.replaceFirst("(?s)\\W.*", "") + ")");
        }
        throw new DecodingException(
                value.startsWith(CBOR)
                        ? "the value is CBOR, which is not supported"
                        : "the value is not a Kubernetes object");
    }

    private static StoredObject json(ByteString value) throws DecodingException {
        JsonObject json = JsonParser.parseString(value.toStringUtf8()).getAsJsonObject();
        if (json.get("apiVersion") instanceof JsonPrimitive version && json.get("kind") instanceof JsonPrimitive kind) {
            return new StoredObject(version.getAsString(), kind.getAsString(), json);
        }
        throw new DecodingException("the value is JSON without apiVersion and kind");
    }

    private StoredObject envelope(UnknownFieldSet envelope) throws IOException, DecodingException {
        UnknownFieldSet typeMeta = UnknownFieldSet.parseFrom(bytes(envelope.getField(1)));
        String apiVersion = bytes(typeMeta.getField(1)).toStringUtf8();
        String kind = bytes(typeMeta.getField(2)).toStringUtf8();
        String type = types.typeOf(apiVersion, kind)
                .orElseThrow(() -> new DecodingException("unknown kind " + new JsonPrimitive(kind) + " of API version "
                        + new JsonPrimitive(apiVersion)));
        JsonObject json = new JsonObject();
        json.addProperty("kind", kind);
        json.addProperty("apiVersion", apiVersion);
        addFields(json, type, bytes(envelope.getField(2)), 0);
        return new StoredObject(apiVersion, kind, json);
    }

    private void addFields(JsonObject json, String type, ByteString message, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("more than " + DEPTH_MAX + " levels of nesting");
        }
        UnknownFieldSet wire = UnknownFieldSet.parseFrom(message);
        for (TypeTable.Field field : types.fields(type)) {
            boolean present = wire.hasField(field.number());
            boolean pointer = field.type().startsWith("*");
            String target = field.type().substring(pointer ? 1 : 0);
            UnknownFieldSet.Field stored = wire.getField(field.number());
            if (field.name().isEmpty()) {
                if (present || !pointer) {
                    addFields(json, target, bytes(stored), depth + 1);
                }
                continue;
            }
            JsonElement value = pointer && !present ? JsonNull.INSTANCE : value(target, stored, depth + 1);
            boolean omitted = pointer
                    ? !present && (field.omitEmpty() || field.omitZero())
                    : (field.omitEmpty() && isEmpty(target, value))
                            || (field.omitZero()
                                    && value.equals(
                                            value(target, UnknownFieldSet.Field.getDefaultInstance(), depth + 1)));
            if (!omitted) {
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

    private JsonElement value(String type, UnknownFieldSet.Field stored, int depth) throws IOException {
        if (type.startsWith("[]")) {
            return list(type.substring(2), stored, depth);
        }
        if (type.startsWith("<>")) {
            return list(type.substring(2), inner(stored, 1), depth);
        }
        if (type.startsWith("{}")) {
            return map(type.substring(2), stored, depth);
        }
        return switch (type) {
            case "string" -> new JsonPrimitive(bytes(stored).toStringUtf8());
            case "bytes" ->
                stored.getLengthDelimitedList().isEmpty()
                        ? JsonNull.INSTANCE
                        : new JsonPrimitive(
                                Base64.getEncoder().encodeToString(bytes(stored).toByteArray()));
            case "int" -> new JsonPrimitive(number(stored));
            case "bool" -> new JsonPrimitive(number(stored) != 0);
            case "time" -> time(stored, SECONDS);
            case "microtime" -> time(stored, MICROSECONDS);
            case "quantity" ->
                new JsonPrimitive(
                        bytes(stored).isEmpty() ? "0" : bytes(inner(stored, 1)).toStringUtf8());
            case "intorstring" ->
                number(inner(stored, 1)) == 0
                        ? new JsonPrimitive(number(inner(stored, 2)))
                        : new JsonPrimitive(bytes(inner(stored, 3)).toStringUtf8());
            case "json" -> JsonParser.parseString(bytes(inner(stored, 1)).toStringUtf8());
            default -> {
                JsonObject struct = new JsonObject();
                addFields(struct, type.replace("*", ""), bytes(stored), depth);
                yield struct;
            }
        };
    }

    private JsonElement list(String type, UnknownFieldSet.Field stored, int depth) throws IOException {
        JsonArray list = new JsonArray();
        for (long number : stored.getVarintList()) {
            list.add(value(
                    type, UnknownFieldSet.Field.newBuilder().addVarint(number).build(), depth));
        }
        for (ByteString element : stored.getLengthDelimitedList()) {
            list.add(value(
                    type,
                    UnknownFieldSet.Field.newBuilder()
                            .addLengthDelimited(element)
                            .build(),
                    depth));
        }
        return list.isEmpty() ? JsonNull.INSTANCE : list;
    }

    private JsonElement map(String type, UnknownFieldSet.Field stored, int depth) throws IOException {
        JsonObject map = new JsonObject();
        for (ByteString pair : stored.getLengthDelimitedList()) {
            UnknownFieldSet entry = UnknownFieldSet.parseFrom(pair);
            map.add(bytes(entry.getField(1)).toStringUtf8(), value(type, entry.getField(2), depth));
        }
        return map.isEmpty() ? JsonNull.INSTANCE : map;
    }

    private static JsonElement time(UnknownFieldSet.Field stored, DateTimeFormatter format) throws IOException {
        if (bytes(stored).isEmpty()) {
            return JsonNull.INSTANCE;
        }
        Instant time = Instant.ofEpochSecond(number(inner(stored, 1))).plusNanos(number(inner(stored, 2)));
        return new JsonPrimitive(format.format(time));
    }

    private static UnknownFieldSet.Field inner(UnknownFieldSet.Field message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(bytes(message)).getField(number);
    }

    private static ByteString bytes(UnknownFieldSet.Field field) {
        List<ByteString> values = field.getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
    }

    private static long number(UnknownFieldSet.Field field) {
        List<Long> values = field.getVarintList();
        return values.isEmpty() ? 0 : values.get(values.size() - 1);
    }
}
