package dev.quoin.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextTest {
    private static final String TEXT = "a: 1\r\nküche: \ud83d\ude00\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkChoosesTheEncoding(String charset) throws IOException {
        byte[] bytes = ("\uFEFF" + TEXT).getBytes(Charset.forName(charset));
        assertThat(Text.decode(bytes)).isEqualTo(TEXT);
        assertThat(Text.ofPem(bytes)).endsWith(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "é", TEXT})
    void textWithoutAMarkIsUtf8(String text) throws IOException {
        assertThat(Text.decode(text.getBytes(UTF_8))).isEqualTo(text);
        assertThat(Text.ofPem(text.getBytes(UTF_8))).isEqualTo(text);
    }

    @Test
    void aCodePageIsRefusedWithItsLineExceptAroundPemBlocks() {
        byte[] bytes = "a\nb\né-secret".getBytes(ISO_8859_1);
        assertThatThrownBy(() -> Text.decode(bytes))
                .hasMessageStartingWith("line 3: ")
                .hasMessageEndingWith("save it as UTF-8")
                .hasMessageNotContaining("secret");
        assertThat(Text.ofPem(bytes)).isEqualTo("a\nb\n\uFFFD-secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32BE", "X-UTF-32LE-BOM"})
    void wideTextThatWouldBeMisreadIsRefused(String charset) {
        assertThatThrownBy(() -> Text.decode("a: 1".getBytes(Charset.forName(charset))))
                .hasMessageContaining("zero bytes");
    }
}
