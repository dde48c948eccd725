package dev.quoin.v3.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads requests. Fields that this version does not know are dropped: they must not reach the log, where members of other
 * versions could meet them. Keys and values are not copied: they are views of the request's one array.
 */
final class RequestMarshaller<T extends Message> implements MethodDescriptor.PrototypeMarshaller<T> {

    /** Maximum nesting depth of protobuf messages. Each nested transaction takes two levels. */
    private static final int NESTING_MAX = 512;

    private final T prototype;
    private final Parser<T> parser;

    @SuppressWarnings("unchecked") // A message's parser makes messages of its own class.
    RequestMarshaller(T prototype) {
        this.prototype = prototype;
        this.parser = DiscardUnknownFieldsParser.wrap((Parser<T>) prototype.getParserForType());
    }

    @Override
    public InputStream stream(T value) {
        return new ByteArrayInputStream(value.toByteArray());
    }

    @Override
    public T getMessagePrototype() {
        return prototype;
    }

    @Override
    @SuppressWarnings("unchecked") // the prototype is of the message's own class
    public Class<T> getMessageClass() {
        return (Class<T>) prototype.getClass();
    }

    @Override
    public T parse(InputStream stream) {
        try {
            byte[] bytes = stream.readAllBytes();
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            in.setRecursionLimit(NESTING_MAX);
            T message = parser.parseFrom(in, ExtensionRegistryLite.getEmptyRegistry());
            in.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw Status.INTERNAL
                    .withDescription("Invalid protobuf byte sequence")
                    .withCause(e)
                    .asRuntimeException();
        } catch (IOException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
        }
    }
}
