package dev.quoin.benchmark;

import io.grpc.ClientInterceptor;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Connections to one server or the members of a cluster, all on one event loop, as the driver has one core. */
final class Connections implements AutoCloseable {

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();

    Connections(ServerProcess server, int count) throws IOException {
        this(List.of(server), count);
    }

    /** Spreads the connections over several members, one after the other. */
    Connections(List<ServerProcess> servers, int count) throws IOException {
        this(servers, count, List.of());
    }

    Connections(List<ServerProcess> servers, int count, List<ClientInterceptor> interceptors) throws IOException {
        for (int i = 0; i < count; i++) {
            ServerProcess server = servers.get(i % servers.size());
            NettyChannelBuilder builder = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                    .eventLoopGroup(loop)
                    .channelType(NioSocketChannel.class)
                    .directExecutor()
                    .disableRetry()
                    .intercept(interceptors)
                    .maxInboundMessageSize(Integer.MAX_VALUE);
            if (server.tls()) {
                Certificates files = Certificates.get();
                builder.sslContext(GrpcSslContexts.forClient()
                        .keyManager(files.certificate().toFile(), files.key().toFile())
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build());
                builder.overrideAuthority("127.0.0.1");
            } else {
                builder.usePlaintext();
            }
            channels.add(builder.build());
        }
    }

    List<ManagedChannel> channels() {
        return channels;
    }

    /** A method whose messages stay bytes. */
    static MethodDescriptor<byte[], byte[]> raw(MethodDescriptor<?, ?> method) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(method.getType())
                .setFullMethodName(method.getFullMethodName())
                .setRequestMarshaller(new Bytes())
                .setResponseMarshaller(new Bytes())
                .build();
    }

    /** A method whose requests stay bytes, and of whose responses only the length is read. */
    static MethodDescriptor<byte[], Integer> counted(MethodDescriptor<?, ?> method) {
        return raw(method).toBuilder(new Bytes(), new Length()).build();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new Known(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new IllegalStateException("reading a message from memory does not fail", e);
            }
        }
    }

    private static final class Length implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer value) {
            throw new UnsupportedOperationException("only for responses");
        }

        @Override
        public Integer parse(InputStream stream) {
            try {
                return stream.available();
            } catch (IOException e) {
                throw new IllegalStateException("reading a message from memory does not fail", e);
            }
        }
    }

    private static final class Known extends ByteArrayInputStream implements KnownLength {
        Known(byte[] bytes) {
            super(bytes);
        }
    }
}
