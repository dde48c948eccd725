package dev.quoin.itests.operations.torture;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A gRPC channel that never retries and never delays a reconnection. */
final class GrpcTransport implements Transport {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;

    GrpcTransport(int port) {
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .disableRetry()
                .build();
    }

    private Channel channel(String token) {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(TOKEN, token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, String token) {
        return ClientCalls.blockingUnaryCall(
                channel(token), method, CallOptions.DEFAULT.withDeadlineAfter(Transport.timeout(method)), request);
    }

    @Override
    public <Q extends Message, R extends Message> Duplex<Q, R> open(MethodDescriptor<Q, R> method, String token) {
        BlockingClientCall<Q, R> call =
                ClientCalls.blockingBidiStreamingCall(channel(token), method, CallOptions.DEFAULT);
        return new Duplex<>() {
            @Override
            public void send(Q request) throws InterruptedException {
                try {
                    call.write(request);
                } catch (StatusException e) {
                    throw e.getStatus().asRuntimeException();
                }
            }

            @Override
            public void sendBehind(Q request) throws InterruptedException {
                try {
                    call.write(request, 0, TimeUnit.SECONDS);
                } catch (TimeoutException expected) {
                    // A stream that the member has ended takes no request, and tells its status only after all its
                    // responses are read. Waiting here would therefore never end.
                } catch (StatusException e) {
                    throw e.getStatus().asRuntimeException();
                }
            }

            @Override
            public R receive() throws InterruptedException {
                try {
                    R response = call.read();
                    if (response == null) {
                        throw new AssertionError("the stream ended with OK, which Go's client takes as final");
                    }
                    return response;
                } catch (StatusException e) {
                    throw e.getStatus().asRuntimeException();
                }
            }

            @Override
            public void close() {
                call.cancel("the client is done", null);
            }
        };
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    @Override
    public String toString() {
        return "gRPC";
    }
}
