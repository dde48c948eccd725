package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.BridgeCredentials;
import dev.quoin.client.transport.bridge.CallStatus;
import dev.quoin.client.transport.bridge.Header;
import dev.quoin.client.transport.netty.Conversions;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The credentials in the options of one call, for the shaded transport. */
final class CredentialsAdapter implements BridgeCredentials {
    private final CallCredentials credentials;
    private final MethodDescriptor<?, ?> method;
    private final CallOptions options;
    private final Context context;

    CredentialsAdapter(
            CallCredentials credentials, MethodDescriptor<?, ?> method, CallOptions options, Context context) {
        this.credentials = credentials;
        this.method = method;
        this.options = options;
        this.context = context;
    }

    @Override
    public void applyRequestMetadata(
            Request request, Executor executor, Consumer<List<Header>> apply, Consumer<CallStatus> fail) {
        var applier = new CallCredentials.MetadataApplier() {
            @Override
            public void apply(Metadata headers) {
                apply.accept(Conversions.toBridge(headers));
            }

            @Override
            public void fail(Status status) {
                fail.accept(Conversions.toBridgeWithCause(status));
            }
        };
        context.run(() -> credentials.applyRequestMetadata(toGrpc(request), executor, applier));
    }

    private CallCredentials.RequestInfo toGrpc(Request request) {
        return new CallCredentials.RequestInfo() {
            @Override
            public MethodDescriptor<?, ?> getMethodDescriptor() {
                return method;
            }

            @Override
            public CallOptions getCallOptions() {
                return options;
            }

            @Override
            public SecurityLevel getSecurityLevel() {
                return SecurityLevel.valueOf(request.securityLevel());
            }

            @Override
            public String getAuthority() {
                return request.authority();
            }

            @Override
            public Attributes getTransportAttrs() {
                return Conversions.toGrpc(request.connection());
            }
        };
    }
}
