package dev.quoin.gocompat.pem;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A value of ASN.1 in its distinguished encoding. Malformed bytes give {@link IllegalArgumentException}. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Der(int tag, byte[] content) {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;
    static final int FIELD_0 = 0xa0;

    /** The first value in these bytes. */
    static Der of(byte[] encoded) {
        return next(ByteBuffer.wrap(encoded));
    }

    static Der sequence(List<Der> elements) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        elements.forEach(element -> content.writeBytes(element.encoded()));
        return new Der(SEQUENCE, content.toByteArray());
    }

    List<Der> elements() {
        List<Der> elements = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining(); ) {
            elements.add(next(in));
        }
        return elements;
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int digits = content.length < 0x80 ? 0 : (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
        out.write(digits == 0 ? content.length : 0x80 | digits);
        for (int i = digits - 1; i >= 0; i--) {
            out.write(content.length >>> (8 * i));
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static Der next(ByteBuffer in) {
        int tag = octet(in);
        long length = octet(in);
        if (length >= 0x80) {
            long digits = length & 0x7f;
            length = 0;
            for (int i = 0; i < digits && length <= in.remaining(); i++) {
                length = (length << 8) | octet(in);
            }
        }
        if (length > in.remaining()) {
            throw new IllegalArgumentException("truncated ASN.1 value");
        }
        byte[] content = new byte[(int) length];
        in.get(content);
        return new Der(tag, content);
    }

    private static int octet(ByteBuffer in) {
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("truncated ASN.1 value");
        }
        return in.get() & 0xff;
    }
}
