package dev.quoin.calls.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GatheredMessagesTest {
    private record Bytes(ByteString content) implements GatheredMessages.Message {
        @Override
        public int size() {
            return content.size();
        }

        @Override
        public void copyTo(ByteBuffer target) {
            content.copyTo(target);
        }
    }

    private static final MethodDescriptor.Marshaller<Bytes> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Bytes message) {
            return message.content().newInput();
        }

        @Override
        public Bytes parse(InputStream in) {
            try {
                return new Bytes(ByteString.readFrom(in));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private static final MethodDescriptor<Bytes, Bytes> METHOD = MethodDescriptor.newBuilder(RAW, RAW)
            .setFullMethodName("test/Stream")
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .build();

    private final AtomicLong countedMessages = new AtomicLong();
    private final AtomicLong countedBytes = new AtomicLong();

    @Test
    void messagesOfAnySizeArriveInOrderAndAreCounted() throws Exception {
        Random random = new Random(1);
        List<Bytes> sent = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            byte[] content = new byte[random.nextInt(1 << random.nextInt(17))];
            random.nextBytes(content);
            sent.add(new Bytes(ByteString.copyFrom(content)));
        }
        List<Bytes> received = serve(call -> {
            GatheredMessages<Bytes> gathered = new GatheredMessages<>(call);
            sent.forEach(gathered::send);
            gathered.flush();
        });
        assertThat(received).isEqualTo(sent);
        assertThat(countedMessages).hasValue(sent.size());
        assertThat(countedBytes).hasValue(sent.stream().mapToLong(Bytes::size).sum());
    }

    @Test
    void smallMessagesReachTheTransportOnlyWithTheFlush() throws Exception {
        Bytes small = new Bytes(ByteString.copyFromUtf8("small"));
        List<Boolean> transportIsEmpty = new CopyOnWriteArrayList<>();
        List<Bytes> received = serve(call -> {
            call.setOnReadyThreshold(1);
            GatheredMessages<Bytes> gathered = new GatheredMessages<>(call);
            gathered.send(small);
            gathered.send(small);
            transportIsEmpty.add(call.isReady());
            gathered.flush();
            transportIsEmpty.add(call.isReady());
        });
        assertThat(transportIsEmpty).containsExactly(true, false);
        assertThat(received).containsExactly(small, small);
    }

    /** Runs a service on the event loop of a loopback connection, and returns what its client got. */
    private List<Bytes> serve(Consumer<ServerCall<Bytes, Bytes>> service) throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .directExecutor()
                .addStreamTracerFactory(new Counting())
                .addService(ServerServiceDefinition.builder("test")
                        .addMethod(METHOD, (call, headers) -> new ServerCall.Listener<>() {
                            @Override
                            public void onReady() {
                                call.sendHeaders(new Metadata());
                                service.accept(call);
                                call.close(Status.OK, new Metadata());
                            }
                        })
                        .build())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, server.getPort()))
                .usePlaintext()
                .build();
        try {
            List<Bytes> received = new ArrayList<>();
            ClientCalls.blockingServerStreamingCall(channel, METHOD, CallOptions.DEFAULT, new Bytes(ByteString.EMPTY))
                    .forEachRemaining(received::add);
            return received;
        } finally {
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
        }
    }

    private final class Counting extends ServerStreamTracer.Factory {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {
                @Override
                public void outboundMessage(int number) {
                    countedMessages.incrementAndGet();
                }

                @Override
                public void outboundUncompressedSize(long bytes) {
                    countedBytes.addAndGet(bytes);
                }
            };
        }
    }
}
