package dev.quoin.calls;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** Estimates the heap that a protobuf message will take once decoded, in one pass over its encoding. */
final class DecodedSize {
    private static final int MESSAGE_BYTES = 96;
    private static final int STRING_BYTES = 48;

    /** An element of a list of numbers, with the list's room to grow. */
    private static final int NUMBER_BYTES = 24;

    /** The cost of an unknown field in a service that keeps them: a map entry and five lists. */
    private static final int UNKNOWN_FIELD_BYTES = 320;

    /** Deeper than any decoder accepts. */
    private static final int DEPTH_MAX = 600;

    private final CodedInputStream in;
    private long bytes;

    private DecodedSize(byte[] encoded) {
        in = CodedInputStream.newInstance(encoded);
    }

    static long of(byte[] encoded, Descriptor type) {
        DecodedSize size = new DecodedSize(encoded);
        try {
            size.message(type, 0);
        } catch (IOException malformed) {
            // The decoder stops at the same place, and reports it.
        }
        return size.bytes;
    }

    private void message(Descriptor type, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("too deeply nested");
        }
        int groups = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            // No etcd message has groups, so every field inside a group is unknown.
            FieldDescriptor field = groups > 0 ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                groups += wireType == WireFormat.WIRETYPE_START_GROUP ? 1 : -1;
                bytes += UNKNOWN_FIELD_BYTES;
            } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                delimited(field, depth);
            } else {
                boolean known = field != null && field.getLiteType().getWireType() == wireType;
                bytes += field == null || !known ? UNKNOWN_FIELD_BYTES : field.isRepeated() ? NUMBER_BYTES : 0;
                in.skipField(tag);
            }
        }
    }

    private void delimited(FieldDescriptor field, int depth) throws IOException {
        int length = in.readRawVarint32();
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            bytes += MESSAGE_BYTES;
            int outer = in.pushLimit(length);
            message(field.getMessageType(), depth + 1);
            in.popLimit(outer);
            return;
        }
        in.skipRawBytes(length);
        if (field.isPackable()) {
            bytes += (long) length * NUMBER_BYTES;
        } else {
            boolean text = field.getLiteType().getWireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            bytes += text ? STRING_BYTES : UNKNOWN_FIELD_BYTES;
        }
    }
}
