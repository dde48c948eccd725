package dev.quoin.v2store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes JSON with the escapes that Go uses, so that the bytes are those which etcd would write. */
final class JsonWriter {

    private static final String HEX = "0123456789abcdef";

    /** Text is written in pieces of about this length, so that not even one value is held whole. */
    private static final int PIECE_CHARS = 16 << 10;

    private final StringBuilder out = new StringBuilder();
    private final OutputStream target;
    private boolean afterValue;

    JsonWriter(OutputStream target) {
        this.target = target;
    }

    interface Content {
        void write(JsonWriter json) throws IOException;
    }

    /** The whole JSON on the heap. */
    static byte[] toBytes(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JsonWriter json = new JsonWriter(bytes);
        try {
            content.write(json);
            json.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Hands all that was written to the target. */
    void flush() throws IOException {
        target.write(out.toString().getBytes(StandardCharsets.UTF_8));
        out.setLength(0);
    }

    JsonWriter begin(char bracket) throws IOException {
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

    JsonWriter name(String name) throws IOException {
        separate();
        quoted(name);
        out.append(':');
        afterValue = false;
        return this;
    }

    JsonWriter text(String value) throws IOException {
        separate();
        quoted(value);
        afterValue = true;
        return this;
    }

    /** A number, unsigned as etcd's indexes are. */
    JsonWriter number(long value) throws IOException {
        return literal(Long.toUnsignedString(value));
    }

    JsonWriter signed(long value) throws IOException {
        return literal(Long.toString(value));
    }

    JsonWriter literal(String value) throws IOException {
        separate();
        out.append(value);
        afterValue = true;
        return this;
    }

    private void separate() throws IOException {
        if (out.length() >= PIECE_CHARS) {
            flush();
        }
        if (afterValue) {
            out.append(',');
        }
    }

    private void quoted(String text) throws IOException {
        out.append('"');
        int next = 0;
        while (next < text.length()) {
            int i = next;
            char c = text.charAt(i);
            if (out.length() >= PIECE_CHARS && !Character.isHighSurrogate(out.charAt(out.length() - 1))) {
                flush();
            }
            next = plainEnd(text, i);
            if (next > i) {
                out.append(text.substring(i, next));
                continue;
            }
            next++;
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

    /** Where a run of characters ends that need no escape, or a piece of it. */
    private static int plainEnd(String text, int from) {
        int end = from + Math.min(text.length() - from, PIECE_CHARS / 4);
        for (int i = from; i < end; i++) {
            char c = text.charAt(i);
            if (c < ' ' || c >= 0x2028 || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&') {
                return i;
            }
        }
        return end;
    }

    private void escape(char c) {
        out.append("\\u");
        for (int shift = 12; shift >= 0; shift -= 4) {
            out.append(HEX.charAt((c >>> shift) & 0xf));
        }
    }
}
