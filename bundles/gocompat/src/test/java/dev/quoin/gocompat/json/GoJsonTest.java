package dev.quoin.gocompat.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GoJsonTest {
    @Test
    void escapesAsGoDoes() {
        String text = "a\"\\\n\r\t\001<>&='é" + (char) 0x2028;
        assertThat(GoJson.quote(text)).isEqualTo("\"a\\\"\\\\\\n\\r\\t\\u0001\\u003c\\u003e\\u0026='é\\u2028\"");
        assertThat(GoJson.quote("<&>", false)).isEqualTo("\"<&>\"");
    }

    @Test
    void aLongTextIsEscapedAlikeAtEveryPosition() {
        String special = "\"" + Character.toString(0x1f600) + (char) 0xdc80 + "<";
        String escaped = "\\\"" + Character.toString(0x1f600) + "\\ufffd\\u003c";
        for (int length = 0; length < 2_100; length++) {
            String plain = "a".repeat(length);
            assertThat(GoJson.quote(plain + special + plain)).isEqualTo('"' + plain + escaped + plain + '"');
        }
    }

    @Test
    void aPartMayEndWithinASurrogatePair() {
        String pair = Character.toString(0x1f600);
        String text = pair + (char) 0xdc80;
        StringBuilder out = new StringBuilder();
        GoJson.escape(out, text, 0, 1, true);
        GoJson.escape(out, text, 1, 3, true);
        assertThat(out).hasToString(pair + "\\ufffd");
    }
}
