package dev.quoin.rpc.wire;

import java.io.ByteArrayOutputStream;

/** Writes protobuf fields one after the other. Zeros and empty bytes are written too, as gogoproto does. */
public final class FieldWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final byte[] digits = new byte[Varint.size(-1)];

    /** An integer. */
    public FieldWriter number(int field, long value) {
        return varint((long) field << 3).varint(value);
    }

    /** Bytes, or a nested message. */
    public FieldWriter bytes(int field, byte[] value) {
        head(field, value.length);
        out.writeBytes(value);
        return this;
    }

    /** The tag and the length of bytes that the caller writes elsewhere. */
    public FieldWriter head(int field, long length) {
        return varint((long) field << 3 | 2).varint(length);
    }

    public byte[] toByteArray() {
        return out.toByteArray();
    }

    private FieldWriter varint(long value) {
        out.write(digits, 0, Varint.put(digits, 0, value));
        return this;
    }
}
