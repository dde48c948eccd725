package dev.quoin.v2store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Writes JSON with the escapes that Go uses, so that the bytes are those which etcd would write. */
final class JsonWriter {

    private static final String HEX = "0123456789abcdef";

    /** Text is turned into UTF-8 in pieces of this length, so that a large tree is never held as one string. */
    private static final int PIECE_CHARS = 64 << 10;

    private final StringBuilder out = new StringBuilder();
    private final List<byte[]> pieces = new ArrayList<>();
    private boolean afterValue;

    /** All that was written. */
    byte[] toBytes() {
        cut();
        ByteBuffer all = ByteBuffer.allocate(
                Math.toIntExact(pieces.stream().mapToLong(piece -> piece.length).sum()));
        pieces.forEach(all::put);
        return all.array();
    }

    private void cut() {
        pieces.add(out.toString().getBytes(StandardCharsets.UTF_8));
        out.setLength(0);
    }

    JsonWriter begin(char bracket) {
        separate();
        out.append(bracket);
        afterValue = false;
        return this;
    }

    JsonWriter end(char bracket) {
        out.append(bracket);
        afterValue = true;
        return this;
    }

    JsonWriter name(String name) {
        separate();
        quoted(name);
        out.append(':');
        afterValue = false;
        return this;
    }

    JsonWriter text(String value) {
        separate();
        quoted(value);
        afterValue = true;
        return this;
    }

    /** A number, unsigned as etcd's indexes are. */
    JsonWriter number(long value) {
        return literal(Long.toUnsignedString(value));
    }

    JsonWriter signed(long value) {
        return literal(Long.toString(value));
    }

    JsonWriter literal(String value) {
        separate();
        out.append(value);
        afterValue = true;
        return this;
    }

    private void separate() {
        if (out.length() >= PIECE_CHARS) {
            cut();
        }
        if (afterValue) {
            out.append(',');
        }
    }

    private void quoted(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case '<', '>', '&', '\u2028', '\u2029' -> escape(c);
                default -> {
                    if (c < ' ') {
                        escape(c);
                    } else if (Character.isLowSurrogate(c)
                            && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
                        // A byte that is not UTF-8.
                        escape((char) 0xfffd);
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }

    private void escape(char c) {
        out.append("\\u");
        for (int shift = 12; shift >= 0; shift -= 4) {
            out.append(HEX.charAt((c >>> shift) & 0xf));
        }
    }
}
