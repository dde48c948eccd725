package dev.quoin.gocompat.json;

import java.util.HexFormat;

/** Go's escapes in JSON strings, so that the bytes are those that etcd writes. */
public final class GoJson {
    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;
    private static final char REPLACEMENT = 0xfffd;

    /** Characters are copied out of a string in chunks, because an array is much faster to scan. */
    private static final int CHUNK_CHARS = 128;

    /** Whether an ASCII character is escaped. */
    private static final boolean[] ESCAPED = escaped("\"\\");

    private static final boolean[] ESCAPED_FOR_HTML = escaped("\"\\<>&");

    private GoJson() {}

    private static boolean[] escaped(String printable) {
        boolean[] escaped = new boolean[0x80];
        for (char c = 0; c < escaped.length; c++) {
            escaped[c] = c < ' ' || printable.indexOf(c) >= 0;
        }
        return escaped;
    }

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
        boolean[] escaped = html ? ESCAPED_FOR_HTML : ESCAPED;
        char[] chunk = new char[Math.min(to - from, CHUNK_CHARS)];
        int plain = from;
        for (int start = from; start < to; start += chunk.length) {
            int count = Math.min(chunk.length, to - start);
            text.getChars(start, start + count, chunk, 0);
            for (int i = 0; i < count; i++) {
                char c = chunk[i];
                if (c < escaped.length ? escaped[c] : needsEscape(text, start + i, c)) {
                    appendEscape(out.append(text, plain, start + i), c);
                    plain = start + i + 1;
                }
            }
        }
        // Appending a string copies its array at once; appending a range copies each character.
        out.append(text.substring(plain, to));
    }

    /** Escapes for HTML what another library has written. Gson's own HTML mode would also escape {@code =} and {@code '}. */
    public static String escapeHtml(String json) {
        return json.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
    }

    /** For a character outside ASCII. An unpaired low surrogate stands for a byte that is not UTF-8. */
    private static boolean needsEscape(String text, int at, char c) {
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
