package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.EndpointAddress;
import dev.quoin.client.connection.Transport;
import dev.quoin.client.shaded.ShadedTransport;
import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.client.transport.Connector;
import dev.quoin.client.transport.netty.NettyBridge;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an application sets through its own gRPC API takes effect in the shaded transport. */
@Timeout(120)
final class ShadedTransportTest {
    private static final Metadata.Key<String> TEXT = Metadata.Key.of("text", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> BINARY = Metadata.Key.of("data-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final PutRequest LARGE = PutRequest.newBuilder()
            .setValue(ByteString.copyFromUtf8("pear".repeat(100_000)))
            .build();

    private record Received(ServerCall<PutRequest, PutResponse> call, Metadata headers, Deadline deadline) {}

    private record Closed(Status status, Metadata trailers, Context context) {}

    private final CompletableFuture<Received> received = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Before the phase {@code package} there is no shaded jar, and the same classes run under their own names. */
    private final Connector<ManagedChannel> connector = ShadedTransport.connector(
            ShadedTransport.find().orElseGet(NettyBridge::new), Thread::new, threads, threads);

    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(KVGrpc.getPutMethod(), this::echo)
                        .build())
                .build()
                .start();
        channel = connector.open(new ChannelSettings(
                "127.0.0.1",
                server.getPort(),
                null,
                Client.builder().settings.proxyVariables,
                new ChannelSettings.KeepAlive(Duration.ZERO, Duration.ZERO, false),
                Integer.MAX_VALUE,
                0));
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        connector.close(60);
        threads.shutdown();
        server.shutdownNow();
    }

    private ServerCall.Listener<PutRequest> echo(ServerCall<PutRequest, PutResponse> call, Metadata headers) {
        call.request(1);
        received.complete(new Received(call, headers, Context.current().getDeadline()));
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(PutRequest request) {
                call.sendHeaders(new Metadata());
                call.sendMessage(PutResponse.newBuilder()
                        .setPrevKv(KeyValue.newBuilder().setValue(request.getValue()))
                        .build());
                call.close(Status.OK, new Metadata());
            }
        };
    }

    private PutResponse put(CallOptions options) {
        return ClientCalls.blockingUnaryCall(channel, KVGrpc.getPutMethod(), options, LARGE);
    }

    /** Starts a call without a request, which the server leaves open. */
    private CompletableFuture<Closed> open(CallOptions options, Metadata headers) {
        CompletableFuture<Closed> closed = new CompletableFuture<>();
        var call = channel.newCall(KVGrpc.getPutMethod(), options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(new Closed(status, trailers, Context.current()));
                    }
                },
                headers);
        call.halfClose();
        return closed;
    }

    @Test
    void theClientUsesTheShadedTransportExactlyIfItsJarIsThere() {
        boolean packaged = getClass().getResource("/dev/quoin/shaded/io/grpc/Status.class") != null;
        try (Transport transport = new Transport(Client.builder().settings)) {
            var dialled = transport.dial(new EndpointAddress("127.0.0.1", server.getPort(), false));
            assertThat(dialled.getClass().getPackageName())
                    .startsWith(packaged ? "dev.quoin.client.shaded" : "io.grpc");
        }
    }

    @Test
    void theApplicationsOwnChannelsKeepItsTransport() {
        assertThat(ManagedChannelBuilder.forTarget("localhost:1")).isInstanceOf(NettyChannelBuilder.class);
    }

    @Test
    void carriesHeadersTrailersAndTheStatus() throws Exception {
        Metadata headers = new Metadata();
        headers.put(TEXT, "first");
        headers.put(TEXT, "second");
        headers.put(BINARY, new byte[] {0, -1});
        var closed = open(CallOptions.DEFAULT.withAuthority("other"), headers);
        assertThat(received.get().call().getAuthority()).isEqualTo("other");
        received.get()
                .call()
                .close(Status.ABORTED.withDescription("größer"), received.get().headers());

        assertThat(closed.get().status().asException()).hasMessage("ABORTED: größer");
        assertThat(closed.get().trailers().getAll(TEXT)).containsExactly("first", "second");
        assertThat(closed.get().trailers().get(BINARY)).containsExactly(0, -1);
    }

    @Test
    void aCallHasTheDeadlineOfItsContextAndEndsWithIt() throws Exception {
        var timer = Executors.newSingleThreadScheduledExecutor();
        try (var context = Context.ROOT.withDeadlineAfter(1, TimeUnit.HOURS, timer)) {
            var closed =
                    context.call(() -> open(CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.DAYS), new Metadata()));
            assertThat(received.get().deadline().timeRemaining(TimeUnit.MINUTES))
                    .isBetween(50L, 60L);
            context.cancel(null);
            assertThat(closed.get().status().getCode()).isEqualTo(Status.Code.CANCELLED);
            assertThat(closed.get().context().isCancelled()).isTrue();
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void compressesAndLimitsMessages() throws Exception {
        assertThat(put(CallOptions.DEFAULT.withCompression("gzip")).getPrevKv().getValue())
                .isEqualTo(LARGE.getValue());
        assertThat(received.get().headers().toString()).contains("grpc-encoding=gzip");
        assertThat(put(CallOptions.DEFAULT).getPrevKv().getValue()).isEqualTo(LARGE.getValue());
        Throwable tooLarge = catchThrowable(() -> put(CallOptions.DEFAULT.withMaxOutboundMessageSize(10_000)));
        assertThat(Status.fromThrowable(tooLarge.getCause()).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThatThrownBy(() -> put(CallOptions.DEFAULT.withMaxInboundMessageSize(10_000)))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
    }

    @Test
    void callCredentialsAddHeaders() throws Exception {
        put(CallOptions.DEFAULT.withCallCredentials(new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
                Metadata headers = new Metadata();
                headers.put(
                        TEXT,
                        request.getSecurityLevel() + " "
                                + request.getMethodDescriptor().getBareMethodName());
                executor.execute(() -> applier.apply(headers));
            }
        }));
        assertThat(received.get().headers().get(TEXT)).isEqualTo("NONE Put");
    }

    @Test
    void aTracerSeesTheStreamAndAddsHeaders() throws Exception {
        List<Object> events = new CopyOnWriteArrayList<>();
        ClientStreamTracer tracer = new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes connection, Metadata headers) {
                events.add(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                headers.put(TEXT, "trace");
            }

            @Override
            public void streamClosed(Status status) {
                events.add(status.getCode());
            }
        };
        put(CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return tracer;
            }
        }));
        assertThat(events).containsExactly(server.getListenSockets().get(0), Status.Code.OK);
        assertThat(received.get().headers().get(TEXT)).isEqualTo("trace");
    }
}
