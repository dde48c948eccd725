package dev.quoin.deploy.remote;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.calls.member.Statuses;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.local.Services;
import dev.quoin.os.FailureText;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC service of {@link DeployMethods}. Every call needs root, and none passes a request filter. */
public record DeployService(Services services, CommandRequests requests, Executor pool) implements BindableService {
    private static final Logger LOG = LoggerFactory.getLogger(DeployService.class);

    private interface Handler {
        BytesValue answer(ByteString request) throws DeployException, IOException;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(DeployMethods.SERVICE)
                .addMethod(method(
                        DeployMethods.STATUS,
                        request -> DeployMethods.message(
                                requests.status(Json.read(request.toStringUtf8(), DeployMethods.StatusQuery.class)
                                        .inspect()))))
                .addMethod(method(
                        DeployMethods.OFFER,
                        request ->
                                DeployMethods.message(requests.offer(SignedDeployment.parse(request.toStringUtf8())))))
                .addMethod(method(
                        DeployMethods.CHECK,
                        request -> DeployMethods.message(
                                requests.check(Json.read(request.toStringUtf8(), DeployMethods.CheckQuery.class)))))
                .addMethod(method(DeployMethods.UPLOAD, request -> {
                    requests.upload(DeployMethods.Chunk.decode(request));
                    return BytesValue.getDefaultInstance();
                }))
                .addMethod(method(DeployMethods.PUBLISH, request -> {
                    requests.publish(SignedDeployment.parse(request.toStringUtf8()));
                    return BytesValue.getDefaultInstance();
                }))
                .build();
    }

    private ServerMethodDefinition<BytesValue, BytesValue> method(
            MethodDescriptor<BytesValue, BytesValue> method, Handler handler) {
        return ServerMethodDefinition.create(method, (call, headers) -> {
            Caller caller = CallHeaders.caller(call, headers);
            ServerCalls.UnaryMethod<BytesValue, BytesValue> unary = (request, response) -> {
                CompletableFuture<String> root = new CompletableFuture<>();
                Member member = services.member.get();
                if (member == null) {
                    root.completeExceptionally(new MemberException(EtcdError.STOPPED));
                } else {
                    member.auth().requireRoot(caller, "Deploy" + method.getBareMethodName(), new FutureReply<>(root));
                }
                var unused = root.thenRunAsync(() -> serve(handler, request, response), pool)
                        .exceptionally(failure -> {
                            response.onError(status(Objects.requireNonNullElse(failure.getCause(), failure))
                                    .asRuntimeException());
                            return null;
                        });
            };
            return ServerCalls.asyncUnaryCall(unary).startCall(call, headers);
        });
    }

    private static void serve(Handler handler, BytesValue request, StreamObserver<BytesValue> response) {
        try {
            response.onNext(handler.answer(request.getValue()));
            response.onCompleted();
        } catch (DeployException | IOException e) {
            throw new CompletionException(e);
        }
    }

    private Status status(Throwable failure) {
        if (failure instanceof MemberException refusal) {
            return Statuses.of(refusal);
        } else if (failure instanceof DeployException refusal) {
            return Status.FAILED_PRECONDITION.withDescription(refusal.reason());
        } else if (failure instanceof IOException || services.isStopping()) {
            return Status.UNAVAILABLE.withDescription(FailureText.of(failure));
        } else if (failure instanceof RejectedExecutionException) {
            return Status.UNAVAILABLE.withDescription(
                    "the member is serving too many requests about deployments; try again in a moment");
        }
        LOG.error("failed to serve a request of quoin deploy", failure);
        return Status.INTERNAL.withDescription(failure + "; see the member's log");
    }
}
