package dev.quoin.v3.gateway.json;

import java.util.BitSet;
import java.util.Locale;

/**
 * Checks the syntax of one JSON value as its bytes arrive, and finds its end. It does not recurse and keeps no input. The
 * error messages are those of Go's {@code encoding/json}, which etcd returns to its clients.
 */
public final class JsonScanner {

    /** Open arrays and objects, as in Go. */
    static final int DEPTH_MAX = 10_000;

    private enum State {
        VALUE,
        FIRST_ELEMENT,
        FIRST_KEY,
        KEY,
        AFTER_KEY,
        AFTER_VALUE,
        STRING,
        ESCAPE,
        HEX,
        LITERAL,
        MINUS,
        ZERO,
        INTEGER,
        POINT,
        FRACTION,
        EXPONENT_SIGN,
        EXPONENT_START,
        EXPONENT
    }

    /** For each open container, whether it is an object. */
    private final BitSet objects = new BitSet();

    private State state = State.VALUE;
    private int depth;
    private boolean inKey;
    private String literal = "";

    /** Characters read of a literal or of the four hex digits. */
    private int matched;

    /** Whether anything but white space has been read. */
    public boolean started() {
        return state != State.VALUE || depth > 0;
    }

    /** Reads on; returns the index after the value's last byte, or -1 if it continues after {@code to}. */
    public int scan(byte[] bytes, int from, int to) throws JsonException {
        int at = from;
        while (at < to) {
            if (state == State.STRING) {
                at = afterPlainText(bytes, at, to);
            }
            if (at < to && step(bytes[at] & 0xff)) {
                at++;
            }
            if (state == State.AFTER_VALUE && depth == 0) {
                return at;
            }
        }
        return -1;
    }

    /** The index of the first byte in a string that is not simply a part of its text, or {@code to}. */
    static int afterPlainText(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && (bytes[at] & 0xff) >= ' ' && bytes[at] != '"' && bytes[at] != '\\') {
            at++;
        }
        return at;
    }

    /** The input has ended before {@link #scan} found an end: only a number can end that way. */
    public void finish() throws JsonException {
        boolean number =
                state == State.ZERO || state == State.INTEGER || state == State.FRACTION || state == State.EXPONENT;
        if (depth > 0 || !number) {
            throw new JsonException("unexpected EOF");
        }
    }

    static boolean isSpace(int c) {
        return c == ' ' || c == '\n' || c == '\r' || c == '\t';
    }

    /** Returns false if the character ended a number and has to be read again. */
    private boolean step(int c) throws JsonException {
        switch (state) {
            case VALUE, FIRST_ELEMENT, FIRST_KEY, KEY, AFTER_KEY, AFTER_VALUE -> {
                if (!isSpace(c)) {
                    state = structure(c);
                }
            }
            case STRING, ESCAPE, HEX -> state = string(c);
            case LITERAL -> {
                char expected = literal.charAt(matched++);
                require(c == expected, c, "in literal " + literal + " (expecting '" + expected + "')");
                state = matched == literal.length() ? State.AFTER_VALUE : State.LITERAL;
            }
            default -> {
                state = number(c);
                return state != State.AFTER_VALUE;
            }
        }
        return true;
    }

    private State structure(int c) throws JsonException {
        if ((state == State.FIRST_ELEMENT && c == ']') || (state == State.FIRST_KEY && c == '}')) {
            depth--;
            return State.AFTER_VALUE;
        }
        return switch (state) {
            case FIRST_KEY, KEY -> {
                require(c == '"', c, "looking for beginning of object key string");
                inKey = true;
                yield State.STRING;
            }
            case AFTER_KEY -> {
                require(c == ':', c, "after object key");
                yield State.VALUE;
            }
            case AFTER_VALUE -> afterValue(c);
            default -> value(c);
        };
    }

    private State afterValue(int c) throws JsonException {
        boolean object = objects.get(depth - 1);
        if (c == ',') {
            return object ? State.KEY : State.VALUE;
        }
        require(c == (object ? '}' : ']'), c, object ? "after object key:value pair" : "after array element");
        depth--;
        return State.AFTER_VALUE;
    }

    private State value(int c) throws JsonException {
        inKey = false;
        return switch (c) {
            case '{', '[' -> {
                require(depth < DEPTH_MAX, c, "exceeded max depth");
                objects.set(depth++, c == '{');
                yield c == '{' ? State.FIRST_KEY : State.FIRST_ELEMENT;
            }
            case '"' -> State.STRING;
            case 't', 'f', 'n' -> {
                literal = c == 't' ? "true" : c == 'f' ? "false" : "null";
                matched = 1;
                yield State.LITERAL;
            }
            case '-' -> State.MINUS;
            case '0' -> State.ZERO;
            default -> {
                require(isDigit(c), c, "looking for beginning of value");
                yield State.INTEGER;
            }
        };
    }

    private State string(int c) throws JsonException {
        if (state == State.ESCAPE) {
            require("\"\\/bfnrtu".indexOf(c) >= 0, c, "in string escape code");
            matched = 0;
            return c == 'u' ? State.HEX : State.STRING;
        }
        if (state == State.HEX) {
            require(Character.digit(c, 16) >= 0, c, "in \\u hexadecimal character escape");
            return ++matched == 4 ? State.STRING : State.HEX;
        }
        require(c >= ' ', c, "in string literal");
        if (c == '\\') {
            return State.ESCAPE;
        }
        return inKey ? State.AFTER_KEY : State.AFTER_VALUE;
    }

    private State number(int c) throws JsonException {
        boolean exponent = c == 'e' || c == 'E';
        return switch (state) {
            case MINUS -> {
                require(isDigit(c), c, "in numeric literal");
                yield c == '0' ? State.ZERO : State.INTEGER;
            }
            case ZERO, INTEGER -> {
                if (state == State.INTEGER && isDigit(c)) {
                    yield State.INTEGER;
                }
                yield c == '.' ? State.POINT : exponent ? State.EXPONENT_SIGN : State.AFTER_VALUE;
            }
            case POINT -> {
                require(isDigit(c), c, "after decimal point in numeric literal");
                yield State.FRACTION;
            }
            case FRACTION -> isDigit(c) ? State.FRACTION : exponent ? State.EXPONENT_SIGN : State.AFTER_VALUE;
            case EXPONENT_SIGN, EXPONENT_START -> {
                if (state == State.EXPONENT_SIGN && (c == '+' || c == '-')) {
                    yield State.EXPONENT_START;
                }
                require(isDigit(c), c, "in exponent of numeric literal");
                yield State.EXPONENT;
            }
            default -> isDigit(c) ? State.EXPONENT : State.AFTER_VALUE;
        };
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static void require(boolean valid, int c, String where) throws JsonException {
        if (!valid) {
            throw new JsonException("invalid character '" + printable(c) + "' " + where);
        }
    }

    private static String printable(int c) {
        int escape = "'\\\n\r\t".indexOf(c);
        if (escape >= 0) {
            return "\\" + "'\\nrt".charAt(escape);
        }
        return Character.isISOControl(c) ? String.format(Locale.ROOT, "\\x%02x", c) : Character.toString(c);
    }
}
