package dev.quoin.itests.support;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of a member's gRPC port, and makes it look like a follower whose disk hangs. Such a member answers pings, health
 * checks and renewals, and passes writes on. It answers no read or write, and sends no event.
 */
public final class StallRelay implements AutoCloseable {
    private static final Set<String> ANSWERED =
            Set.of("grpc.health.v1.Health/Check", "etcdserverpb.Lease/LeaseKeepAlive");

    private final ManagedChannel member;
    private final io.grpc.Server server;
    private volatile CompletableFuture<Boolean> applying = CompletableFuture.completedFuture(true);

    public StallRelay(int target) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        member = NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, target))
                .usePlaintext()
                .directExecutor()
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .directExecutor()
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                        return ServerMethodDefinition.create(
                                MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                                        .setFullMethodName(name)
                                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                                        .build(),
                                StallRelay.this::forward);
                    }
                })
                .build()
                .start();
    }

    public int port() {
        return server.getPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    public void stall() {
        if (applying.isDone()) {
            applying = new CompletableFuture<>();
        }
    }

    public void restore() {
        applying.complete(true);
    }

    private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> front, Metadata headers) {
        member.resetConnectBackoff();
        ClientCall<byte[], byte[]> back = member.newCall(front.getMethodDescriptor(), CallOptions.DEFAULT);
        back.start(new Responses(front), headers);
        back.request(Integer.MAX_VALUE);
        front.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] request) {
                back.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                back.halfClose();
            }
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
        member.shutdownNow();
    }

    private final class Responses extends ClientCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> front;
        private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

        Responses(ServerCall<byte[], byte[]> front) {
            this.front = front;
        }

        private void pass(Runnable step) {
            last = ANSWERED.contains(front.getMethodDescriptor().getFullMethodName())
                    ? last.thenRun(step)
                    : last.runAfterBoth(applying, step);
        }

        @Override
        public void onHeaders(Metadata headers) {
            pass(() -> front.sendHeaders(new Metadata()));
        }

        @Override
        public void onMessage(byte[] response) {
            pass(() -> front.sendMessage(response));
        }

        /** A lost connection to the member has a cause, and is not always reported as {@code UNAVAILABLE}. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            pass(() -> front.close(status.getCause() == null ? status : Status.UNAVAILABLE, new Metadata()));
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
