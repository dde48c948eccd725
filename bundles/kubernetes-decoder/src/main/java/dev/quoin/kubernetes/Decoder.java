package dev.quoin.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Decodes a stored value to the JSON that Go's encoder makes of the same object. */
public final class Decoder {
    /** The message for an object whose memory was refused. */
    public static final String TOO_LARGE =
            "the object needs too much memory when decoded; read it as bytes, or give the JVM a larger heap";

    private static final ByteString PROTOBUF = ByteString.copyFromUtf8("k8s\0");
    private static final ByteString ENCRYPTED = ByteString.copyFromUtf8("k8s:enc:");
    private static final ByteString JSON = ByteString.copyFromUtf8("{");
    private static final ByteString CBOR = ByteString.fromHex("d9d9f7");

    /** Limit of the heap that one decoded object takes. A pod takes about 100 kB. */
    private static final long DECODED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    /** No known kind or API version is longer, and an error repeats no more of the value. */
    private static final int QUOTED_MAX = 256;

    private final TypeTable types;

    /** Reads the table of types. A decoder is for one thread at a time. */
    public Decoder() throws IOException {
        this.types = TypeTable.load();
    }

    /** Decodes a value within a quarter of the heap: for a program that decodes one at a time. */
    public StoredObject decode(ByteString value) throws DecodingException {
        AtomicLong used = new AtomicLong();
        return decode(value, bytes -> used.addAndGet(bytes) <= DECODED_BYTES_MAX);
    }

    /**
     * Decodes a value.
     *
     * @param memory is asked for the bytes of heap that each part of the object takes, before it is built
     */
    public StoredObject decode(ByteString value, LongPredicate memory) throws DecodingException {
        TreeBuilder tree = new TreeBuilder(types, memory);
        try {
            if (value.startsWith(PROTOBUF)) {
                return envelope(value.substring(PROTOBUF.size()), tree);
            }
            if (value.startsWith(JSON)) {
                return json(tree.parse(value).getAsJsonObject());
            }
        } catch (IOException | JsonParseException | DateTimeException e) {
            String reason = String.valueOf(e.getMessage());
            throw new DecodingException(
                    "the value is malformed: " + reason.substring(0, Math.min(reason.length(), QUOTED_MAX)), e);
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

    private static StoredObject json(JsonObject json) throws DecodingException {
        if (json.get("apiVersion") instanceof JsonPrimitive version && json.get("kind") instanceof JsonPrimitive kind) {
            return new StoredObject(version.getAsString(), kind.getAsString(), json);
        }
        throw new DecodingException("the value is JSON without apiVersion and kind");
    }

    private StoredObject envelope(ByteString envelope, TreeBuilder tree) throws IOException, DecodingException {
        WireField typeMeta = WireField.of(envelope, 1);
        String apiVersion = name(typeMeta.inner(1).bytes());
        String kind = name(typeMeta.inner(2).bytes());
        String type = types.typeOf(apiVersion, kind)
                .orElseThrow(() -> new DecodingException("unknown kind " + new JsonPrimitive(kind) + " of API version "
                        + new JsonPrimitive(apiVersion)));
        JsonObject json = new JsonObject();
        json.addProperty("kind", kind);
        json.addProperty("apiVersion", apiVersion);
        tree.addFields(json, type, WireField.of(envelope, 2).bytes(), 0);
        return new StoredObject(apiVersion, kind, json);
    }

    private static String name(ByteString utf8) {
        return utf8.substring(0, Math.min(utf8.size(), QUOTED_MAX)).toStringUtf8();
    }
}
