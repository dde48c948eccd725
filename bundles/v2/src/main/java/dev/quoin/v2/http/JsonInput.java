package dev.quoin.v2.http;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import dev.quoin.api.memory.Charge;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The wanted members of a JSON object, read as Go reads one into a struct: names match in any case, unknown members are
 * skipped, and a member of the wrong type is an error. Of a repeated name the last value wins, except that objects are
 * merged and that null leaves a string as it is. Text after the first value is ignored.
 */
public final class JsonInput {

    /** Open arrays and objects, as in Go. */
    private static final int DEPTH_MAX = 10_000;

    /** The heap that a string takes without its characters. */
    private static final int STRING_BYTES = 48;

    /** Characters of the client's text that an error message repeats. */
    private static final int QUOTED_MAX = 256;

    /** The members that are wanted, by type: strings, arrays of strings, and objects. */
    public record Fields(List<String> text, List<String> texts, Map<String, Fields> objects) {}

    private final Map<String, String> text = new HashMap<>();
    private final Map<String, List<String>> texts = new HashMap<>();
    private final Map<String, JsonInput> objects = new HashMap<>();

    private JsonInput() {}

    /**
     * Reads a request's body. A first pass checks and measures it, and keeps no array.
     *
     * @param memory is charged the heap that the members take, before they are built
     * @throws JsonParseException if the body is malformed
     * @throws HttpError if the memory is refused
     */
    public static JsonInput parse(byte[] utf8, Fields fields, Charge memory) throws HttpError {
        Pass check = new Pass(reader(utf8), false);
        check.read(fields);
        if (!memory.tryExtend(check.bytes)) {
            throw HttpError.noMemory(memory.refusal(check.bytes));
        }
        return new Pass(reader(utf8), true).read(fields);
    }

    /** Reads a stored record; throws {@link JsonParseException} if it is malformed. */
    public static JsonInput parse(String stored, Fields fields) {
        return new Pass(new StringReader(stored), true).read(fields);
    }

    private static Reader reader(byte[] utf8) {
        return new InputStreamReader(new ByteArrayInputStream(utf8), StandardCharsets.UTF_8);
    }

    /** A string; empty if it is absent. */
    public String text(String name) {
        return text.getOrDefault(name, "");
    }

    /** An array of strings; null if it is absent. */
    public @Nullable List<String> texts(String name) {
        return texts.get(name);
    }

    /** An object; null if it is absent. */
    public @Nullable JsonInput object(String name) {
        return objects.get(name);
    }

    private static final class Pass {
        private final JsonReader json;
        private final boolean keepsArrays;
        private long bytes;

        Pass(Reader in, boolean keepsArrays) {
            this.json = new JsonReader(in);
            this.keepsArrays = keepsArrays;
            json.setStrictness(Strictness.STRICT);
            json.setNestingLimit(DEPTH_MAX);
        }

        JsonInput read(Fields fields) {
            JsonInput result = new JsonInput();
            try {
                if (!skipNull()) {
                    object(result, fields, "the body");
                }
                return result;
            } catch (EOFException e) {
                throw new JsonParseException("unexpected end of JSON input", e);
            } catch (IOException e) {
                String path = json.getPath();
                throw new JsonParseException(
                        "invalid JSON at " + path.substring(0, Math.min(path.length(), QUOTED_MAX)), e);
            }
        }

        private void object(JsonInput into, Fields fields, String name) throws IOException {
            expect(JsonToken.BEGIN_OBJECT, name, "a JSON object");
            json.beginObject();
            while (json.hasNext()) {
                member(into, fields, json.nextName());
            }
            json.endObject();
        }

        private void member(JsonInput into, Fields fields, String written) throws IOException {
            for (String name : fields.text) {
                if (name.equalsIgnoreCase(written)) {
                    if (!skipNull()) {
                        into.text.put(name, string(name));
                    }
                    return;
                }
            }
            for (String name : fields.texts) {
                if (name.equalsIgnoreCase(written)) {
                    into.texts.remove(name);
                    if (!skipNull()) {
                        into.texts.put(name, strings(name));
                    }
                    return;
                }
            }
            for (Map.Entry<String, Fields> inner : fields.objects.entrySet()) {
                String name = inner.getKey();
                if (name.equalsIgnoreCase(written)) {
                    if (skipNull()) {
                        into.objects.remove(name);
                    } else {
                        object(into.objects.computeIfAbsent(name, first -> new JsonInput()), inner.getValue(), name);
                    }
                    return;
                }
            }
            skip();
        }

        private List<String> strings(String name) throws IOException {
            expect(JsonToken.BEGIN_ARRAY, name, "an array of strings");
            List<String> all = new ArrayList<>();
            json.beginArray();
            while (json.hasNext()) {
                bytes += STRING_BYTES;
                String element = skipNull() ? "" : string(name);
                if (keepsArrays) {
                    all.add(element);
                }
            }
            json.endArray();
            return all;
        }

        private String string(String name) throws IOException {
            expect(JsonToken.STRING, name, "a string");
            String value = json.nextString();
            bytes += value.length();
            return value;
        }

        private boolean skipNull() throws IOException {
            boolean isNull = json.peek() == JsonToken.NULL;
            if (isNull) {
                json.nextNull();
            }
            return isNull;
        }

        /** Not {@link JsonReader#skipValue} alone, which lets control characters in strings pass. */
        private void skip() throws IOException {
            int depth = 0;
            do {
                JsonToken token = json.peek();
                switch (token) {
                    case BEGIN_ARRAY -> json.beginArray();
                    case BEGIN_OBJECT -> json.beginObject();
                    case END_ARRAY -> json.endArray();
                    case END_OBJECT -> json.endObject();
                    case NAME, STRING -> {
                        var unused = token == JsonToken.NAME ? json.nextName() : json.nextString();
                    }
                    default -> json.skipValue();
                }
                depth += switch (token) {
                    case BEGIN_ARRAY, BEGIN_OBJECT -> 1;
                    case END_ARRAY, END_OBJECT -> -1;
                    default -> 0;
                };
            } while (depth > 0);
        }

        private void expect(JsonToken token, String name, String type) throws IOException {
            if (json.peek() != token) {
                throw new JsonParseException(name + " must be " + type);
            }
        }
    }
}
