package dev.quoin.v2store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.HeapSizes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TextSizeTest {
    private static final Map<Character, Integer> JSON_BYTES =
            Map.of('a', 1, '"', 2, '\n', 2, '<', 6, '\t', 6, 'ÿ', 3, 'Ā', 3, Character.MIN_LOW_SURROGATE, 6);

    @Test
    void countsEachKindOfCharacterOnBothSidesOfAChunk() {
        for (int before : List.of(0, 1023, 1024, 5000)) {
            JSON_BYTES.forEach((character, bytes) -> {
                String text = "x".repeat(before) + character + "y";
                int size = TextSize.of(text);
                assertThat(TextSize.json(size)).isEqualTo(before + bytes + 1L);
                assertThat(TextSize.heap(text, size)).isEqualTo(HeapSizes.string(text));
            });
        }
    }
}
