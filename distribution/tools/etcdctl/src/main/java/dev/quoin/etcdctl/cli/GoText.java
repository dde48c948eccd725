package dev.quoin.etcdctl.cli;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Go's text formats, which scripts see in etcdctl's input and output. */
public final class GoText {
    /** A string in double quotes, with backslash escapes. */
    public static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"";

    private static final String CONTROLS = "\007\b\f\n\r\t\013\\\"";
    private static final String LETTERS = "abfnrtv\\\"";
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:x(\\p{XDigit}{2})|([0-3][0-7]{2})|u(\\p{XDigit}{4})|U(00(?:0\\p{XDigit}|10)\\p{XDigit}{4})|(.))");
    private static final Pattern WORD = Pattern.compile(QUOTED + "|'[^']*'|[^'\"\\s]\\S*");

    private GoText() {}

    /** As {@code %q}. */
    public static String quote(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            if (CONTROLS.indexOf(c) >= 0) {
                out.append('\\').append(LETTERS.charAt(CONTROLS.indexOf(c)));
            } else if (c < ' ' || c == 0x7F || Utf8.isEscape(c)) {
                out.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else if (isPrintable(c)) {
                out.appendCodePoint(c);
            } else {
                out.append(c > 0xFFFF ? "\\U" : "\\u").append(HexFormat.of().toHexDigits(c, c > 0xFFFF ? 8 : 4));
            }
        });
        return out.append('"').toString();
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SPACE_SEPARATOR -> c == ' ';
            default -> true;
        };
    }

    /** The inverse of {@link #quote}. */
    public static String unquote(String quoted) {
        return ESCAPE.matcher(quoted.substring(1, quoted.length() - 1)).replaceAll(escape -> {
            if (escape.group(5) != null) {
                int known = LETTERS.indexOf(escape.group(5));
                if (known < 0) {
                    throw Exit.error(Exit.INVALID_INPUT, "invalid escape " + escape.group() + " in " + quoted);
                }
                return Matcher.quoteReplacement(CONTROLS.substring(known, known + 1));
            }
            int value = escape.group(2) != null
                    ? Integer.parseInt(escape.group(2), 8)
                    : Integer.parseInt(escape.group().substring(2), 16);
            boolean highByte = value >= 0x80 && (escape.group(1) != null || escape.group(2) != null);
            return Matcher.quoteReplacement(Character.toString(highByte ? Utf8.escape(value) : value));
        });
    }

    /** The words of an interactive line: bare, in single quotes, or in double quotes with escapes. */
    public static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(match -> match.group())
                .map(word -> switch (word.charAt(0)) {
                    case '"' -> unquote(word);
                    case '\'' -> word.substring(1, word.length() - 1);
                    default -> word;
                })
                .toList();
    }

    /** As {@code %v} prints a list. */
    public static String list(List<String> elements) {
        return "[" + String.join(" ", elements) + "]";
    }

    /** Returns the text that {@link JsonWriter} writes. */
    public static String json(@Nullable Object value) {
        ByteString.Output out = ByteString.newOutput();
        try {
            new JsonWriter(out).write(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Utf8.text(out.toByteString());
    }
}
