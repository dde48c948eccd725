package dev.quoin.gocompat.json;

import java.util.HexFormat;

/** Go's escapes in JSON strings, so that the bytes are those that etcd writes. */
public final class GoJson {
    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;
    private static final char REPLACEMENT = 0xfffd;

    private GoJson() {}

    /** A string in quotes, as {@code encoding/json} writes it. */
    public static String quote(String text) {
        return quote(text, true);
    }

    /** A string in quotes. Without {@code html}, angle brackets and ampersands stay, as in {@code protojson}. */
    public static String quote(String text, boolean html) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        escape(out, text, 0, text.length(), html);
        return out.append('"').toString();
    }

    /** Appends a part of a string's content. */
    public static void escape(StringBuilder out, String text, int from, int to, boolean html) {
        int plain = from;
        for (int i = from; i < to; i++) {
            if (needsEscape(text, i, html)) {
                appendEscape(out.append(text, plain, i), text.charAt(i));
                plain = i + 1;
            }
        }
        // Appending a string copies its array at once; appending a range copies each character.
        out.append(text.substring(plain, to));
    }

    /** Escapes for HTML what another library has written. Gson's own HTML mode would also escape {@code =} and {@code '}. */
    public static String escapeHtml(String json) {
        return json.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
    }

    /** An unpaired low surrogate stands for a byte that is not UTF-8. */
    private static boolean needsEscape(String text, int at, boolean html) {
        char c = text.charAt(at);
        if (c < 0x80) {
            return c < ' ' || c == '"' || c == '\\' || (html && (c == '<' || c == '>' || c == '&'));
        }
        return c == LINE_SEPARATOR
                || c == PARAGRAPH_SEPARATOR
                || (Character.isLowSurrogate(c) && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1))));
    }

    private static void appendEscape(StringBuilder out, char c) {
        switch (c) {
            case '"', '\\' -> out.append('\\').append(c);
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> out.append("\\u").append(HexFormat.of().toHexDigits(Character.isSurrogate(c) ? REPLACEMENT : c));
        }
    }
}
