package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.CallCredentials;
import java.util.concurrent.Executor;

/** The credentials in the options of one call, as shaded credentials. */
final class CredentialsAdapter extends CallCredentials {
    private final io.grpc.CallCredentials credentials;
    private final io.grpc.MethodDescriptor<?, ?> method;
    private final io.grpc.CallOptions options;
    private final io.grpc.Context context;

    CredentialsAdapter(
            io.grpc.CallCredentials credentials,
            io.grpc.MethodDescriptor<?, ?> method,
            io.grpc.CallOptions options,
            io.grpc.Context context) {
        this.credentials = credentials;
        this.method = method;
        this.options = options;
        this.context = context;
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier shaded) {
        var applier = new io.grpc.CallCredentials.MetadataApplier() {
            @Override
            public void apply(io.grpc.Metadata headers) {
                shaded.apply(Conversions.toShaded(headers));
            }

            @Override
            public void fail(io.grpc.Status status) {
                shaded.fail(Conversions.toShaded(status));
            }
        };
        context.run(() -> credentials.applyRequestMetadata(fromShaded(request), executor, applier));
    }

    private io.grpc.CallCredentials.RequestInfo fromShaded(RequestInfo request) {
        return new io.grpc.CallCredentials.RequestInfo() {
            @Override
            public io.grpc.MethodDescriptor<?, ?> getMethodDescriptor() {
                return method;
            }

            @Override
            public io.grpc.CallOptions getCallOptions() {
                return options;
            }

            @Override
            public io.grpc.SecurityLevel getSecurityLevel() {
                return io.grpc.SecurityLevel.valueOf(request.getSecurityLevel().name());
            }

            @Override
            public String getAuthority() {
                return request.getAuthority();
            }

            @Override
            public io.grpc.Attributes getTransportAttrs() {
                return Conversions.fromShaded(request.getTransportAttrs());
            }
        };
    }
}
