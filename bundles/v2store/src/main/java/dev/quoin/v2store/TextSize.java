package dev.quoin.v2store;

import dev.quoin.api.env.HeapSizes;

/**
 * Measures a text in one pass, as JSON and on the heap. A value may have a million characters, so a node keeps the result, which
 * is packed into an {@code int}: the bytes as JSON, negated if the heap holds two bytes for each character.
 */
final class TextSize {
    private static final int CHUNK_CHARS = 128;
    private static final long STRING_OBJECT_BYTES = HeapSizes.string("") - HeapSizes.array(0);

    /** The bytes that each Latin-1 character takes at most in JSON. */
    private static final byte[] JSON_BYTES = new byte[256];

    static {
        for (char c = 0; c < JSON_BYTES.length; c++) {
            if (c == '"' || c == '\\' || c == '\n') {
                JSON_BYTES[c] = 2;
            } else if (c < ' ' || c == '<' || c == '>' || c == '&') {
                JSON_BYTES[c] = 6;
            } else {
                JSON_BYTES[c] = (byte) (c > 0x7f ? 3 : 1);
            }
        }
    }

    private TextSize() {}

    /** Returns the packed size of a text. */
    static int of(String text) {
        char[] chunk = new char[Math.min(text.length(), CHUNK_CHARS)];
        long bytes = 0;
        boolean wide = false;
        for (int from = 0; from < text.length(); from += chunk.length) {
            int count = Math.min(chunk.length, text.length() - from);
            text.getChars(from, from + count, chunk, 0);
            for (int i = 0; i < count; i++) {
                char c = chunk[i];
                if (c < JSON_BYTES.length) {
                    bytes += JSON_BYTES[c];
                } else {
                    bytes += Character.isSurrogate(c) ? 6 : 3;
                    wide = true;
                }
            }
        }
        int json = (int) Math.min(bytes, Integer.MAX_VALUE);
        return wide ? -json : json;
    }

    /** Returns the bytes that a text of this packed size takes at most as JSON. */
    static long json(int size) {
        return Math.abs((long) size);
    }

    /** Returns the bytes that each character of a text of this packed size takes on the heap. */
    static int charBytes(int size) {
        return size < 0 ? 2 : 1;
    }

    /** Returns the bytes that a text of this packed size takes on the heap. */
    static long heap(String text, int size) {
        return STRING_OBJECT_BYTES + HeapSizes.array((long) charBytes(size) * text.length());
    }
}
