package dev.quoin.v3.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Walks over a value that {@link JsonScanner} has accepted. Commas and colons count as white space. */
final class Tokens {

    /** Characters of the client's text that an error message repeats. */
    private static final int QUOTED_MAX = 256;

    private final byte[] json;
    private final int first;
    private final int limit;
    private int start;
    private int end;

    Tokens(byte[] json, int from, int to) {
        this.json = json;
        this.limit = to;
        this.end = from;
        next();
        this.first = start;
    }

    /** Moves to the next token and returns its first character. */
    int next() {
        start = nextStart();
        end = start + 1;
        int c = kind();
        if (c == '"') {
            end = JsonScanner.afterPlainText(json, end, limit);
            while (json[end] != '"') {
                end = JsonScanner.afterPlainText(json, end + 2, limit);
            }
            end++;
        } else if (c != '{' && c != '[' && c != '}' && c != ']') {
            while (end < limit && !isSeparator(json[end]) && json[end] != '}' && json[end] != ']') {
                end++;
            }
        }
        return c;
    }

    /** The next token's first character. */
    int peek() {
        return json[nextStart()];
    }

    private int nextStart() {
        int at = end;
        while (isSeparator(json[at])) {
            at++;
        }
        return at;
    }

    /** The current token's first character. */
    int kind() {
        return json[start];
    }

    /** Moves to the last token of the current value. */
    void skipValue() {
        int depth = 0;
        for (int c = kind(); ; c = next()) {
            depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
            if (depth == 0) {
                return;
            }
        }
    }

    /** The token as it was written, shortened for an error message. */
    String raw() {
        int length = end - start;
        return new String(json, start, Math.min(length, QUOTED_MAX), UTF_8) + (length > QUOTED_MAX ? "..." : "");
    }

    /** The content of a string, or the characters of any other token. */
    String text() {
        if (kind() != '"') {
            return new String(json, start, end - start, UTF_8);
        }
        String written = new String(json, start + 1, end - start - 2, UTF_8);
        return written.indexOf('\\') < 0 ? written : unescape(written);
    }

    /** Go's name for the token's type. */
    String goType() {
        return switch (kind()) {
            case '{' -> "object";
            case '[' -> "array";
            case '"' -> "string";
            case 't', 'f' -> "bool";
            default -> "number";
        };
    }

    /** For example {@code (line 1:8)}. Reads all the text before the token, so it is only for an error that is thrown. */
    String position() {
        int line = 1;
        int column = 1;
        for (int i = first; i < start; i++) {
            if (json[i] == '\n') {
                line++;
                column = 1;
            } else if ((json[i] & 0xc0) != 0x80) {
                column++;
            }
        }
        return "(line " + line + ":" + column + ")";
    }

    private static boolean isSeparator(int c) {
        return c == ',' || c == ':' || JsonScanner.isSpace(c);
    }

    private static String unescape(String written) {
        StringBuilder text = new StringBuilder(written.length());
        int at = 0;
        while (at < written.length()) {
            char c = written.charAt(at++);
            if (c != '\\') {
                text.append(c);
            } else if (written.charAt(at) == 'u') {
                text.append((char) Integer.parseInt(written, at + 1, at + 5, 16));
                at += 5;
            } else {
                text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(written.charAt(at++))));
            }
        }
        return text.toString();
    }
}
