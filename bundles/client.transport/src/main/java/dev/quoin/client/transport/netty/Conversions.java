package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeChannel;
import dev.quoin.client.transport.bridge.CallStatus;
import dev.quoin.client.transport.bridge.ConnectionAttributes;
import dev.quoin.client.transport.bridge.Header;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Copies values between gRPC's API and the bridge. The client uses this class for the application's gRPC, and the shaded jar its relocated copy. */
public final class Conversions {
    /** A response from a proxy can have other names, such as {@code :status}, for which gRPC's API has no keys. */
    private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9_.-]+");

    private Conversions() {}

    public static <Q, R> BridgeChannel.Method<Q, R> toBridge(MethodDescriptor<Q, R> method) {
        return new BridgeChannel.Method<>(
                method.getFullMethodName(),
                method.getType().name(),
                Marshallers.toBridge(method.getRequestMarshaller()),
                Marshallers.toBridge(method.getResponseMarshaller()));
    }

    public static CallStatus toBridge(Status status) {
        int code = status.getCode().value();
        return status.getCause() instanceof StatusRuntimeException cause
                ? new CallStatus(code, status.getDescription(), null, toBridge(cause.getStatus()))
                : new CallStatus(code, status.getDescription(), status.getCause(), null);
    }

    /** Leaves the cause as it is, because the status returns to the application, which expects its own exception there. */
    public static CallStatus toBridgeWithCause(Status status) {
        return new CallStatus(status.getCode().value(), status.getDescription(), status.getCause(), null);
    }

    public static List<Header> toBridge(Metadata metadata) {
        List<Header> headers = new ArrayList<>();
        for (String name : metadata.keys()) {
            if (HEADER_NAME.matcher(name).matches()) {
                Iterable<?> values = name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                        ? metadata.getAll(binaryKey(name))
                        : metadata.getAll(textKey(name));
                if (values != null) {
                    values.forEach(value -> headers.add(new Header(name, value)));
                }
            }
        }
        return headers;
    }

    static ConnectionAttributes toBridge(Attributes connection) {
        return new ConnectionAttributes(
                connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    static <Q, R> MethodDescriptor<Q, R> toGrpc(BridgeChannel.Method<Q, R> method) {
        return MethodDescriptor.newBuilder(
                        Marshallers.toGrpc(method.requests()), Marshallers.toGrpc(method.responses()))
                .setFullMethodName(method.fullName())
                .setType(MethodDescriptor.MethodType.valueOf(method.type()))
                .build();
    }

    public static Status toGrpc(CallStatus status) {
        CallStatus causeStatus = status.causeStatus();
        return Status.fromCodeValue(status.code())
                .withDescription(status.description())
                .withCause(
                        causeStatus == null
                                ? status.cause()
                                : toGrpc(causeStatus).asRuntimeException());
    }

    public static Metadata toGrpc(List<Header> headers) {
        Metadata metadata = new Metadata();
        for (Header header : headers) {
            if (header.value() instanceof byte[] bytes) {
                metadata.put(binaryKey(header.name()), bytes);
            } else {
                metadata.put(textKey(header.name()), (String) header.value());
            }
        }
        return metadata;
    }

    public static Attributes toGrpc(ConnectionAttributes connection) {
        return Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, connection.remote())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, connection.local())
                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, connection.session())
                .build();
    }

    private static Metadata.Key<byte[]> binaryKey(String name) {
        return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
    }

    private static Metadata.Key<String> textKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
