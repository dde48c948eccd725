package dev.quoin.calls;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands in, for one call, for a method whose bundle is being replaced. grpc-java needs marshallers before the call can
 * wait, so these delegate to the marshallers of the replacing method.
 */
final class ReplacedMethod implements ServerCallHandler<Object, Object> {
    private final Supplier<ServerMethodDefinition<?, ?>> successor;
    private volatile @Nullable MethodDescriptor<Object, Object> found;

    private ReplacedMethod(Supplier<ServerMethodDefinition<?, ?>> successor) {
        this.successor = successor;
    }

    /** @param successor looks up the replacing method when the call starts */
    static ServerMethodDefinition<Object, Object> of(
            String name, MethodDescriptor.MethodType type, Supplier<ServerMethodDefinition<?, ?>> successor) {
        ReplacedMethod method = new ReplacedMethod(successor);
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(
                                new Later(() -> method.found().getRequestMarshaller()),
                                new Later(() -> method.found().getResponseMarshaller()))
                        .setType(type)
                        .setFullMethodName(name)
                        .build(),
                method);
    }

    @Override
    @SuppressWarnings("unchecked") // the call's messages come from, and go to, this method's own marshallers
    public ServerCall.Listener<Object> startCall(ServerCall<Object, Object> call, Metadata headers) {
        var method = (ServerMethodDefinition<Object, Object>) successor.get();
        found = method.getMethodDescriptor();
        return method.getServerCallHandler().startCall(call, headers);
    }

    private MethodDescriptor<Object, Object> found() {
        return Objects.requireNonNull(found, "no message is read or written before the call starts");
    }

    private record Later(Supplier<MethodDescriptor.Marshaller<Object>> marshaller)
            implements MethodDescriptor.Marshaller<Object> {
        @Override
        public InputStream stream(Object value) {
            return marshaller.get().stream(value);
        }

        @Override
        public Object parse(InputStream stream) {
            return marshaller.get().parse(stream);
        }
    }
}
