package dev.quoin.v2store;

import dev.quoin.gocompat.json.GoJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes JSON with the escapes that Go uses, so that the bytes are those which etcd would write. */
final class JsonWriter {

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
        int from = 0;
        while (from < text.length()) {
            if (out.length() >= PIECE_CHARS) {
                flush();
            }
            int to = Math.min(text.length(), from + PIECE_CHARS / 8);
            // A piece is encoded by itself, so it must not end within a surrogate pair.
            if (to < text.length() && Character.isHighSurrogate(text.charAt(to - 1))) {
                to--;
            }
            GoJson.escape(out, text, from, to, true);
            from = to;
        }
        out.append('"');
    }
}
