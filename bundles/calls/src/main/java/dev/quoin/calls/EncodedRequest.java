package dev.quoin.calls;

import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** A request that is not decoded yet. It stands in for the message until the call has charged the decoded size. */
final class EncodedRequest {
    /** Stands in for a request that cannot be read, such as one that is too large once it is decompressed. */
    record Unreadable(Status reason) {}

    private final byte[] bytes;
    private final MethodDescriptor.Marshaller<?> decoder;

    private EncodedRequest(byte[] bytes, MethodDescriptor.Marshaller<?> decoder) {
        this.bytes = bytes;
        this.decoder = decoder;
    }

    /** Wraps a method so that its listener, which must be a {@link ScopedCall}, gets instances of this class. */
    @SuppressWarnings("unchecked") // the listener decodes before the message reaches any code that knows its type
    static <Q, R> ServerMethodDefinition<Q, R> deferDecoding(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        MethodDescriptor.Marshaller<Q> decoder = descriptor.getRequestMarshaller();
        MethodDescriptor.Marshaller<Q> deferring = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Q value) {
                return decoder.stream(value);
            }

            @Override
            public Q parse(InputStream stream) {
                try {
                    return (Q) new EncodedRequest(read(stream), decoder);
                } catch (StatusRuntimeException e) {
                    // Thrown from here, it would be logged as an error and reach the client as UNKNOWN.
                    return (Q) new Unreadable(e.getStatus());
                }
            }
        };
        return ServerMethodDefinition.create(
                descriptor.toBuilder(deferring, descriptor.getResponseMarshaller())
                        .build(),
                method.getServerCallHandler());
    }

    /**
     * Reads into one array of the right size if the length is known; {@code readAllBytes} would read in 16 KiB pieces.
     */
    private static byte[] read(InputStream stream) {
        try {
            if (!(stream instanceof KnownLength)) {
                return stream.readAllBytes();
            }
            byte[] bytes = new byte[stream.available()];
            int read = stream.readNBytes(bytes, 0, bytes.length);
            if (read < bytes.length) {
                throw new EOFException("request ends after " + read + " of " + bytes.length + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("failed to read the request: " + e.getMessage())
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    int length() {
        return bytes.length;
    }

    /** The heap that the decoded message takes beside its bytes; 0 if it is no protobuf message. */
    long objectBytes() {
        return decoder instanceof MethodDescriptor.PrototypeMarshaller<?> typed
                        && typed.getMessagePrototype() instanceof Message prototype
                ? DecodedSize.of(bytes, prototype.getDescriptorForType())
                : 0;
    }

    Object decode() {
        return decoder.parse(new Whole(bytes));
    }

    /** Hands out the array itself to a decoder that asks for all bytes. */
    private static final class Whole extends ByteArrayInputStream implements KnownLength {
        Whole(byte[] bytes) {
            super(bytes);
        }

        @Override
        public synchronized byte[] readAllBytes() {
            if (pos > 0) {
                return super.readAllBytes();
            }
            pos = count;
            return buf;
        }
    }
}
