package dev.quoin.gocompat.asn1;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** A value that was read in the distinguished encoding of ASN.1. Malformed bytes give {@link IllegalArgumentException}. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record DerValue(int tag, byte[] content) {

    private static final int BMP_STRING = 0x1e;

    /** The first value in these bytes. */
    public static DerValue of(byte[] encoded) {
        return next(ByteBuffer.wrap(encoded));
    }

    /** The elements of an extension that is a sequence; none if the certificate does not have it. */
    public static List<DerValue> extension(X509Certificate certificate, String identifier) {
        byte[] wrapped = certificate.getExtensionValue(identifier);
        return wrapped == null ? List.of() : of(of(wrapped).content).elements();
    }

    /** The values within this one. */
    public List<DerValue> elements() {
        List<DerValue> elements = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining(); ) {
            elements.add(next(in));
        }
        return elements;
    }

    public static DerValue sequence(List<DerValue> elements) {
        return of(Der.sequence(elements.stream().map(DerValue::encoded).toArray(byte[][]::new)));
    }

    public byte[] encoded() {
        return Der.value(tag, content);
    }

    /** The content as one of the string types. */
    public String text() {
        return new String(
                content,
                switch (tag) {
                    case Der.UTF8_STRING -> StandardCharsets.UTF_8;
                    case BMP_STRING -> StandardCharsets.UTF_16BE;
                    default -> StandardCharsets.ISO_8859_1;
                });
    }

    private static DerValue next(ByteBuffer in) {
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
        return new DerValue(tag, content);
    }

    private static int octet(ByteBuffer in) {
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("truncated ASN.1 value");
        }
        return in.get() & 0xff;
    }
}
