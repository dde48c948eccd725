package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.Attributes;
import dev.quoin.shaded.io.grpc.Grpc;
import dev.quoin.shaded.io.grpc.Metadata;
import dev.quoin.shaded.io.grpc.MethodDescriptor;
import dev.quoin.shaded.io.grpc.Status;
import dev.quoin.shaded.io.grpc.StatusRuntimeException;
import java.util.regex.Pattern;

/** Copies values between the application's gRPC API and the shaded one. */
final class Conversions {
    /** A response from a proxy can have other names, such as {@code :status}, for which gRPC's API has no keys. */
    private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9_.-]+");

    private Conversions() {}

    static <Q, R> MethodDescriptor<Q, R> toShaded(io.grpc.MethodDescriptor<Q, R> method) {
        return MethodDescriptor.newBuilder(
                        new MarshallerAdapter<>(method.getRequestMarshaller()),
                        new MarshallerAdapter<>(method.getResponseMarshaller()))
                .setFullMethodName(method.getFullMethodName())
                .setType(MethodDescriptor.MethodType.valueOf(method.getType().name()))
                .build();
    }

    static Status toShaded(io.grpc.Status status) {
        return Status.fromCodeValue(status.getCode().value())
                .withDescription(status.getDescription())
                .withCause(status.getCause());
    }

    static Metadata toShaded(io.grpc.Metadata headers) {
        Metadata shaded = new Metadata();
        for (String name : headers.keys()) {
            if (HEADER_NAME.matcher(name).matches()) {
                header(name).copyToShaded(headers, shaded);
            }
        }
        return shaded;
    }

    static io.grpc.Status fromShaded(Status status) {
        Throwable cause = status.getCause() instanceof StatusRuntimeException shaded
                ? fromShaded(shaded.getStatus()).asRuntimeException()
                : status.getCause();
        return io.grpc.Status.fromCodeValue(status.getCode().value())
                .withDescription(status.getDescription())
                .withCause(cause);
    }

    static io.grpc.Metadata fromShaded(Metadata shaded) {
        io.grpc.Metadata headers = new io.grpc.Metadata();
        for (String name : shaded.keys()) {
            if (HEADER_NAME.matcher(name).matches()) {
                header(name).copyFromShaded(shaded, headers);
            }
        }
        return headers;
    }

    /** Copies the public attributes of a connection. */
    static io.grpc.Attributes fromShaded(Attributes transport) {
        return io.grpc.Attributes.newBuilder()
                .set(io.grpc.Grpc.TRANSPORT_ATTR_REMOTE_ADDR, transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                .set(io.grpc.Grpc.TRANSPORT_ATTR_LOCAL_ADDR, transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                .set(io.grpc.Grpc.TRANSPORT_ATTR_SSL_SESSION, transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .build();
    }

    private static Header<?> header(String name) {
        return name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                ? new Header<>(
                        io.grpc.Metadata.Key.of(name, io.grpc.Metadata.BINARY_BYTE_MARSHALLER),
                        Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER))
                : new Header<>(
                        io.grpc.Metadata.Key.of(name, io.grpc.Metadata.ASCII_STRING_MARSHALLER),
                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    }

    private record Header<T>(io.grpc.Metadata.Key<T> key, Metadata.Key<T> shadedKey) {
        void copyToShaded(io.grpc.Metadata from, Metadata to) {
            Iterable<T> values = from.getAll(key);
            if (values != null) {
                values.forEach(value -> to.put(shadedKey, value));
            }
        }

        void copyFromShaded(Metadata from, io.grpc.Metadata to) {
            Iterable<T> values = from.getAll(shadedKey);
            if (values != null) {
                values.forEach(value -> to.put(key, value));
            }
        }
    }
}
