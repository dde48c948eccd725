package dev.quoin.v2.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonInputTest {
    private static final JsonInput.Fields INNER = new JsonInput.Fields(List.of(), List.of("read", "write"), Map.of());
    private static final JsonInput.Fields FIELDS =
            new JsonInput.Fields(List.of("role"), List.of("grant"), Map.of("kv", INNER));
    private static final String VALID = "{\"role\":\"r\\u00e9\\n\",\"x\":[1.5e-3,true,null,{\"role\":[]},\"s\"],"
            + "\"grant\":[\"a\",null,\"b\"],\"kv\":{\"y\":{},\"read\":[\"/*\"]}}";

    private static Charge charge(long limit) {
        return new MemoryBudget(limit).account().open(Charge.Kind.REQUEST);
    }

    private static JsonInput parse(String text) throws HttpError {
        return JsonInput.parse(text.getBytes(UTF_8), FIELDS, Charge.uncounted());
    }

    @Seeded
    void readsWhatGsonsTreeHolds(long seed) throws HttpError {
        Random random = new Random(seed);
        for (int round = 0; round < 300; round++) {
            byte[] body = round == 0 ? VALID.getBytes(UTF_8) : Fuzz.mutate(random, VALID.getBytes(UTF_8));
            String text = new String(body, UTF_8);
            JsonObject tree = tree(text);
            JsonInput read;
            try {
                read = JsonInput.parse(body, FIELDS, Charge.uncounted());
            } catch (JsonParseException e) {
                assertThat(tree == null || e.getMessage().contains(" must be "))
                        .as("%s", text)
                        .isTrue();
                continue;
            }
            assertThat(tree).as("%s", text).isNotNull();
            if (tree.get("role") instanceof JsonPrimitive role) {
                assertThat(read.text("role")).as("%s", text).isEqualTo(role.getAsString());
            }
            if (tree.get("grant") instanceof JsonArray grant) {
                assertThat(read.texts("grant"))
                        .as("%s", text)
                        .isEqualTo(grant.asList().stream()
                                .map(element -> element.isJsonNull() ? "" : element.getAsString())
                                .toList());
            }
        }
    }

    private static @Nullable JsonObject tree(String text) {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        try {
            JsonElement value = JsonParser.parseReader(reader);
            return value instanceof JsonObject object
                    ? object
                    : text.strip().startsWith("null") ? new JsonObject() : null;
        } catch (JsonParseException e) {
            return null;
        }
    }

    @Test
    void treatsRepeatedNamesAsGoDoes() throws HttpError {
        JsonInput read = parse("{\"ROLE\":\"a\",\"role\":null,\"grant\":[\"x\"],\"Grant\":null,"
                + "\"kv\":{\"read\":[\"r\"]},\"kv\":{\"write\":[\"w\"]}}");
        assertThat(read.text("role")).isEqualTo("a");
        assertThat(read.texts("grant")).isNull();
        assertThat(read.object("kv").texts("read")).containsExactly("r");
        assertThat(read.object("kv").texts("write")).containsExactly("w");
        assertThatThrownBy(() -> parse("{\"role\":1,\"role\":\"a\"}")).hasMessage("role must be a string");
    }

    @Test
    void nestsAsDeepAsGoDoes() throws HttpError {
        assertThat(parse("{\"x\":" + "[".repeat(9_999) + "]".repeat(9_999) + ",\"role\":\"a\"}")
                        .text("role"))
                .isEqualTo("a");
        assertThatThrownBy(() -> parse("{\"x\":" + "[".repeat(1_000_000))).hasMessageStartingWith("invalid JSON at");
    }

    @Test
    void asksForTheMemoryOfWantedMembersOnly() throws HttpError {
        byte[] unwanted = ("{\"x\":[" + "{\"\":0},".repeat(10_000) + "{}],\"role\":\"a\"}").getBytes(UTF_8);
        assertThat(JsonInput.parse(unwanted, FIELDS, charge(200)).text("role")).isEqualTo("a");
        byte[] wanted = ("{\"grant\":[" + "\"a\",".repeat(10_000) + "null]}").getBytes(UTF_8);
        assertThatThrownBy(() -> JsonInput.parse(wanted, FIELDS, charge(10L * wanted.length)))
                .isInstanceOf(HttpError.class)
                .hasMessageContaining("too many requests");
    }
}
