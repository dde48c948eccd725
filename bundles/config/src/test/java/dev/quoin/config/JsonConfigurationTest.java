package dev.quoin.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import jakarta.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonConfigurationTest {
    private static final String VALID = """
            // a comment
            {":configurator:policy": "force", /* another */ "text": "a//b\\\\", "count:Integer": 3, "ratio": 1.5e3,
             "on": true, "letter:Character": "x", "ports:int[]": [1, 2], "names:Collection<String>": ["a"],
             "size:Long": "120", "nested": {"a": [null]}}""";

    @Seeded
    void aDamagedConfigurationIsReadOrRefused(long seed) throws InvalidConfigurationException {
        JsonConfiguration valid = JsonConfiguration.parse(VALID);
        assertThat(valid.force()).isTrue();
        assertThat(valid.properties())
                .containsEntry("text", "a//b\\")
                .containsEntry("count", 3)
                .containsEntry("size", 120L)
                .containsEntry("ports", new int[] {1, 2});
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, VALID.getBytes(UTF_8)),
                    InvalidConfigurationException.class,
                    input -> JsonConfiguration.parse(new String(input, UTF_8)));
        }
    }

    @Seeded
    void anyTextAndNumberAreReadAsTheyWereWritten(long seed) throws InvalidConfigurationException {
        Random random = new Random(seed);
        String text = new String(Fuzz.bytes(random, 20), ISO_8859_1) + "/*//";
        long number = random.nextLong();
        String json = Json.createObjectBuilder()
                .add("text", text)
                .add("number", number)
                .build()
                .toString();

        assertThat(JsonConfiguration.parse(json).properties())
                .containsOnly(Map.entry("text", text), Map.entry("number", number));
    }

    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ParameterizedTest
    @ValueSource(strings = {"", ":Long", ":Integer[]", ":String", ":Double", ":Character"})
    void aHugeExponentIsNotExpanded(String type) {
        for (String number : List.of("1e99999999", "1e-99999999")) {
            Fuzz.accepts(
                    ("{\"n" + type + "\": " + number + "}").getBytes(UTF_8),
                    InvalidConfigurationException.class,
                    input -> JsonConfiguration.parse(new String(input, UTF_8)));
        }
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> JsonConfiguration.parse("{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}"))
                .isInstanceOf(InvalidConfigurationException.class);
    }
}
