package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/** Joins the pieces of a response for a caller in this process, which takes only whole messages. On the call's event loop. */
final class WholeMessage<R> implements PieceFlow.Sink<ByteString> {
    /** The JSON gateway converts at most this many bytes of a response at a time. The text is charged at four times that size. */
    private static final long PRINTED_BYTES_MAX = 2 << 20;

    /** Maximum nesting depth of a response. It exceeds the limit for requests, so that every response can be parsed. */
    private static final int NESTING_MAX = 1024;

    private final ServerCall<?, R> call;
    private final int length;
    private final long keptBytes;
    private byte[] encoded = {};
    private int filled;

    WholeMessage(ServerCall<?, R> call, int length, long keptBytes) {
        this.call = call;
        this.length = length;
        this.keptBytes = keptBytes;
    }

    /** Returns the charge for a response that takes {@code bytes} of heap, including the memory for converting it to JSON. */
    static long charge(long bytes) {
        return bytes + 4 * Math.min(bytes, PRINTED_BYTES_MAX);
    }

    @Override
    public long keptBytes() {
        return keptBytes;
    }

    @Override
    public int add(ByteString piece) {
        if (filled == 0) {
            encoded = new byte[length];
        }
        piece.copyTo(encoded, filled);
        filled += piece.size();
        if (filled == length) {
            call.sendHeaders(new Metadata());
            call.sendMessage(decode());
        }
        return piece.size();
    }

    @Override
    public boolean write() {
        return true;
    }

    /** Keys and values are views of the one array. */
    @SuppressWarnings("unchecked") // a prototype's parser makes messages of its own class
    private R decode() {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<R>)
                call.getMethodDescriptor().getResponseMarshaller();
        MessageLite prototype = (MessageLite) Objects.requireNonNull(marshaller.getMessagePrototype());
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(encoded).newCodedInput();
        in.enableAliasing(true);
        in.setRecursionLimit(NESTING_MAX);
        try {
            return (R) prototype.getParserForType().parseFrom(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
