package dev.quoin.itests.osgi.application;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A third party's gRPC service, which uses gRPC, protobuf and one of Quoin's messages. */
public final class EchoPlugin implements BundleActivator, BindableService {
    public static final MethodDescriptor<PutRequest, PutRequest> ECHO = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(PutRequest.getDefaultInstance()),
                    ProtoUtils.marshaller(PutRequest.getDefaultInstance()))
            .setFullMethodName("example.Echo/Echo")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();

    @Override
    public void start(BundleContext context) {
        context.registerService(BindableService.class, this, null);
    }

    @Override
    public void stop(BundleContext context) {}

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder("example.Echo")
                .addMethod(ECHO, ServerCalls.asyncUnaryCall((request, response) -> {
                    response.onNext(request.toBuilder()
                            .setValue(ByteString.copyFromUtf8("echo"))
                            .build());
                    response.onCompleted();
                }))
                .build();
    }
}
