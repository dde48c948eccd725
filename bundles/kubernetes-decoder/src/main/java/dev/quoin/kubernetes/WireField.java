package dev.quoin.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One field of a protobuf message, read in place: nothing is copied, and nothing is kept of the other fields.
 *
 * @param present whether the message has the field
 * @param delimited its last value, if that is length-delimited
 * @param varint its last value, if that is a varint; else 0
 */
record WireField(
        ByteString message,
        int number,
        boolean present,
        @Nullable ByteString delimited,
        long varint) {
    static final WireField ABSENT = new WireField(ByteString.EMPTY, 0, false, null, 0);

    /** Receives the values of a repeated field. */
    interface Receiver {
        void accept(WireField value) throws IOException, DecodingException;
    }

    static WireField of(ByteString message, int number) throws IOException {
        if (message.isEmpty()) {
            return ABSENT;
        }
        CodedInputStream in = message.newCodedInput();
        WireField last = ABSENT;
        for (WireField value = next(in, message, number); value != null; value = next(in, message, number)) {
            last = value;
        }
        return last;
    }

    ByteString bytes() {
        return delimited == null ? ByteString.EMPTY : delimited;
    }

    /** A field of the message that this field holds. */
    WireField inner(int innerNumber) throws IOException {
        return of(bytes(), innerNumber);
    }

    void forEach(Receiver receiver) throws IOException, DecodingException {
        CodedInputStream in = message.newCodedInput();
        for (WireField value = next(in, message, number); value != null; value = next(in, message, number)) {
            receiver.accept(value);
        }
    }

    private static @Nullable WireField next(CodedInputStream in, ByteString message, int number) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            boolean wanted = WireFormat.getTagFieldNumber(tag) == number;
            int type = WireFormat.getTagWireType(tag);
            if (wanted && type == WireFormat.WIRETYPE_VARINT) {
                return new WireField(message, number, true, null, in.readInt64());
            }
            if (wanted && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                int end = in.getTotalBytesRead();
                return new WireField(message, number, true, message.substring(end - length, end), 0);
            }
            if (type == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                throw new IOException("a protobuf group, which Kubernetes does not use");
            }
        }
        return null;
    }
}
