package dev.quoin.v3.inprocess;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Member;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.caller.CallerOptions;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class InProcessApiTest {
    private static final long THREAD_END_MILLIS_MAX = 60_000;

    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private volatile Member member;
    private final ReadinessGate gate = new ReadinessGate(() -> member, () -> null);
    private final ServiceTable services = new ServiceTable(gate, definition -> {});
    private final List<String> counted = new CopyOnWriteArrayList<>();
    private final List<String> tokens = new CopyOnWriteArrayList<>();
    private final List<String> names = new CopyOnWriteArrayList<>();

    private final ServerStreamTracer.Factory tracer = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
            counted.add(fullMethodName);
            return new ServerStreamTracer() {};
        }
    };

    /** Answers puts on an event loop, as the services here need it; on no loop it fails. */
    private final BindableService keyValues = () -> ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
            .addMethod(KVGrpc.getPutMethod(), this::put)
            .build();

    private ServerCall.Listener<PutRequest> put(ServerCall<PutRequest, PutResponse> call, Metadata headers) {
        tokens.add(CallHeaders.caller(call, headers).token());
        names.add(CallHeaders.caller(call, headers).commonName());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(PutRequest message) {
                boolean onLoop = ThreadExecutorMap.currentExecutor() != null;
                if (onLoop) {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(PutResponse.getDefaultInstance());
                }
                call.close(onLoop ? Status.OK : Status.INTERNAL, new Metadata());
            }
        };
    }

    @Test
    void stubsWorkAndHeadersAndCountsAreThoseOfThePort() {
        services.add(keyValues, new CallScope());
        try (InProcessApi api = new InProcessApi(services, tracer)) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "t1");
            Channel named = ClientInterceptors.intercept(api, MetadataUtils.newAttachHeadersInterceptor(headers));
            assertThat(KVGrpc.newBlockingStub(named).put(PUT)).isEqualTo(PutResponse.getDefaultInstance());
        }
        assertThat(tokens).containsExactly("t1");
        assertThat(counted).containsExactly("etcdserverpb.KV/Put");
    }

    @Test
    void aCallWaitsWhileTheMemberStarts() throws Exception {
        AtomicBoolean serving = new AtomicBoolean();
        member = (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, none) -> method.getName().equals("serving") ? serving.get() : "waiting for a leader");
        services.add(keyValues, new CallScope());
        try (InProcessApi api = new InProcessApi(services, tracer)) {
            var put = KVGrpc.newFutureStub(api).put(PUT);
            await().until(() -> gate.waiting() > 0);
            assertThat(tokens).isEmpty();
            serving.set(true);
            assertThat(put.get()).isEqualTo(PutResponse.getDefaultInstance());
        }
    }

    @Test
    void certificateNameComesFromTheCallOptionAndNeverFromAHeader() throws IOException {
        Metadata claim = new Metadata();
        claim.put(Metadata.Key.of("quoin-common-name-bin", Metadata.BINARY_BYTE_MARSHALLER), "root".getBytes(UTF_8));
        var claiming = MetadataUtils.newAttachHeadersInterceptor(claim);
        services.add(keyValues, new CallScope());
        try (InProcessApi api = new InProcessApi(services, tracer)) {
            KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(api).withInterceptors(claiming);
            assertThat(stub.withOption(CallerOptions.COMMON_NAME, "zoë").put(PUT))
                    .isNotNull();
            assertThat(stub.put(PUT)).isNotNull();
        }
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(keyValues)
                .build()
                .start();
        ManagedChannel network = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .build();
        try {
            assertThat(KVGrpc.newBlockingStub(network)
                            .withInterceptors(claiming)
                            .put(PUT))
                    .isNotNull();
        } finally {
            network.shutdownNow();
            server.shutdownNow();
        }
        assertThat(names).containsExactly("zoë", "", "");
    }

    @Test
    void servicesComeAndGo() {
        try (InProcessApi api = new InProcessApi(services, tracer)) {
            KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(api);
            assertThat(code(() -> stub.put(PUT))).isEqualTo(Status.Code.UNIMPLEMENTED);
            services.add(keyValues, new CallScope());
            assertThat(stub.put(PUT)).isNotNull();
            services.remove(keyValues, () -> "");
            assertThat(code(() -> stub.put(PUT))).isEqualTo(Status.Code.UNIMPLEMENTED);
        }
    }

    @Test
    void afterItsEndCallsAreUnavailableAndNoThreadIsLeft() throws InterruptedException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        services.add(keyValues, new CallScope());
        InProcessApi api = new InProcessApi(services, tracer);
        KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(api);
        assertThat(stub.put(PUT)).isNotNull();
        api.close();
        assertThat(code(() -> stub.put(PUT))).isEqualTo(Status.Code.UNAVAILABLE);
        // An executor is terminated a moment before its threads end.
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            String name = thread.getName();
            if (!before.contains(thread) && (name.startsWith("v3-") || name.startsWith("grpc-"))) {
                thread.join(THREAD_END_MILLIS_MAX);
                assertThat(thread.isAlive()).as(name).isFalse();
            }
        }
    }

    /** As for a client whose thread is delayed inside {@code request} until the channel's bundle has stopped. */
    @Test
    void aClientThatAsksForMoreAfterTheLoopHasEndedIsNotCanceled() {
        CompletableFuture<EventExecutor> loop = new CompletableFuture<>();
        BindableService watches = () -> ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                .addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> {
                    loop.complete(ThreadExecutorMap.currentExecutor());
                    call.sendHeaders(new Metadata());
                    call.sendMessage(WatchResponse.getDefaultInstance());
                    return new ServerCall.Listener<>() {};
                })
                .build();
        services.add(watches, new CallScope());
        CompletableFuture<Status> end = new CompletableFuture<>();
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        try (InProcessApi api = new InProcessApi(services, tracer)) {
            ClientCall<WatchRequest, WatchResponse> call = api.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(WatchResponse response) {
                            var unused = loop.join()
                                    .shutdownGracefully(0, 0, TimeUnit.SECONDS)
                                    .awaitUninterruptibly();
                            try {
                                call.request(1);
                            } finally {
                                asked.complete(true);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            end.complete(status);
                        }
                    },
                    new Metadata());
            call.request(1);
            asked.join();
        }
        assertThat(end.join().getCode()).as(end.join().toString()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aChannelThatNobodyEverUsedIsUnavailableAfterItsEndToo() {
        InProcessApi api = new InProcessApi(services, tracer);
        api.close();
        assertThat(code(() -> KVGrpc.newBlockingStub(api).put(PUT))).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void whoIsBroughtTheChannelMayAskAtOnceAndIsDoneBeforeItGoes() throws InterruptedException {
        services.add(keyValues, new CallScope());
        CountDownLatch asked = new CountDownLatch(1);
        AtomicReference<String> last = new AtomicReference<>("");
        ChannelOffer offer = new ChannelOffer(() -> new InProcessApi(services, tracer), channel -> {
            KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(channel);
            assertThat(stub.put(PUT)).isNotNull();
            asked.countDown();
            return () -> {
                assertThat(stub.put(PUT)).isNotNull();
                last.set("gone");
            };
        });
        try (offer) {
            offer.open();
            offer.begin();
            assertThat(asked.await(30, TimeUnit.SECONDS)).isTrue();
            offer.end();
            assertThat(last.get()).isEqualTo("gone");
        }
    }

    @Test
    void theChannelIsOfferedOnlyOnceItsServicesAreThere() {
        List<Channel> offered = new CopyOnWriteArrayList<>();
        try (ChannelOffer offer = new ChannelOffer(() -> new InProcessApi(services, tracer), channel -> {
            offered.add(channel);
            return () -> {};
        })) {
            offer.begin();
            // Returns after whatever begin() has started.
            offer.end();
            assertThat(offered).isEmpty();

            offer.begin();
            offer.open();
            offer.end();
            assertThat(offered).hasSize(1);
        }
    }

    private static Status.Code code(Runnable call) {
        AtomicReference<Status.Code> code = new AtomicReference<>(Status.Code.OK);
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> code.set(e.getStatus().getCode()));
        return code.get();
    }
}
