package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Ports;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The retry rules, against two scripted members of which the first fails every call. */
@Timeout(60)
final class FailoverTest {
    /** What gRPC's Netty transport reports where a write is the first to notice that the connection is lost. */
    private static final Status CONNECTION_LOST =
            Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<Runnable> cleanup = new ArrayList<>();

    @AfterEach
    void stop() {
        cleanup.forEach(Runnable::run);
    }

    @Test
    void aDeadlineThatPassesWithoutAConnectionSaysSo() throws IOException {
        try (Client client = Client.builder()
                .endpoints("http://127.0.0.1:" + Ports.free())
                .failoverTimeout(Duration.ofSeconds(60))
                .requestTimeout(Duration.ofMillis(200))
                .build()) {
            assertThatThrownBy(() -> client.get("key").join())
                    .hasMessageContainingAll("DEADLINE_EXCEEDED", "no endpoint accepted a connection");
        }
    }

    private Client client(Status firstMember) throws IOException {
        Client client = Client.builder()
                .channels(List.of(member("first", firstMember), member("second", Status.OK)))
                .failoverTimeout(Duration.ofSeconds(60))
                // Without probes, which would be among the calls.
                .keepAlive(Duration.ZERO, Duration.ZERO, false)
                .build();
        cleanup.add(0, client::close);
        return client;
    }

    private Channel member(String label, Status status) throws IOException {
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> out) {
                        answer(out, PutResponse.getDefaultInstance());
                    }

                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
                        answer(out, RangeResponse.getDefaultInstance());
                    }

                    private <R> void answer(StreamObserver<R> out, R response) {
                        calls.add(label);
                        if (status.isOk()) {
                            out.onNext(response);
                            out.onCompleted();
                        } else {
                            out.onError(status.asException());
                        }
                    }
                })
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName(name)
                .propagateCauseWithStatus(true)
                .build();
        cleanup.add(channel::shutdownNow);
        cleanup.add(server::shutdownNow);
        await().until(() -> channel.getState(true) == ConnectivityState.READY);
        return channel;
    }

    @Test
    void repeatsAReadOnTheNextEndpointAndStaysThere() throws IOException {
        Client client = client(Status.UNAVAILABLE.withDescription("etcdserver: request timed out"));
        client.get("k").join();
        client.get("k").join();
        assertThat(calls).containsExactly("first", "second", "second");
    }

    @Test
    void neverRepeatsAWriteWhoseOutcomeIsUnknown() throws IOException {
        Client client = client(Status.UNAVAILABLE.withDescription("etcdserver: request timed out"));
        assertThatThrownBy(client.put("k", "v")::join).hasMessageContaining("request timed out");
        assertThat(calls).containsExactly("first");
        client.put("k", "v").join();
        assertThat(calls).containsExactly("first", "second");
    }

    @Test
    void repeatsAReadWhoseConnectionWasLost() throws IOException {
        client(CONNECTION_LOST).get("k").join();
        assertThat(calls).containsExactly("first", "second");
    }

    @Test
    void aWriteWhoseConnectionWasLostIsUnavailableAndNotRepeated() throws IOException {
        Client client = client(CONNECTION_LOST);
        assertThatThrownBy(client.put("k", "v")::join).hasMessageContaining("UNAVAILABLE: channel closed");
        assertThat(calls).containsExactly("first");
        client.put("k", "v").join();
        assertThat(calls).containsExactly("first", "second");
    }

    @Test
    void aMembersOwnUnknownErrorIsPassedOn() throws IOException {
        Client client = client(Status.UNKNOWN.withDescription("context canceled"));
        assertThatThrownBy(client.get("k")::join).hasMessageContaining("UNKNOWN: context canceled");
        assertThat(calls).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdserver: no leader", "etcdserver: rpc not supported for learner"})
    void repeatsAWriteThatWasRefused(String refusal) throws IOException {
        client(Status.UNAVAILABLE.withDescription(refusal)).put("k", "v").join();
        assertThat(calls).containsExactly("first", "second");
    }

    @Test
    void repeatsAWriteWithoutATokenThatLostARaceWithAnAuthChange() throws IOException {
        Client client = client(Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old"));
        assertThatThrownBy(client.put("k", "v")::join).hasMessageContaining("revision of auth store is old");
        assertThat(calls).hasSize(100).containsOnly("first");
    }

    @Test
    void isReadyWhenItSaysSoWhileTheCallStarts() throws IOException {
        ClientInterceptor readyAtOnce = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        super.start(new Listener<>() {}, headers);
                        listener.onReady();
                    }

                    @Override
                    public boolean isReady() {
                        return true;
                    }
                };
            }
        };
        try (Client client = Client.over(ClientInterceptors.intercept(member("only", Status.OK), readyAtOnce))) {
            var call = client.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            CompletableFuture<Boolean> ready = new CompletableFuture<>();
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onReady() {
                            ready.complete(call.isReady());
                        }
                    },
                    new Metadata());
            assertThat(ready.join()).isTrue();
        }
    }

    @Test
    void closingEndsCallsThatWaitForAConnection() {
        Client client = Client.builder()
                .endpoints("127.0.0.1:" + Ports.free())
                .failoverTimeout(Duration.ofHours(1))
                .requestTimeout(Duration.ZERO)
                .build();
        CompletableFuture<PutResponse> put = client.put("k", "v");
        Watch watch = client.watch(WatchCreateRequest.getDefaultInstance(), response -> {});
        client.close();
        assertThatThrownBy(put::join).hasMessageContaining("the client is closed");
        assertThat(watch.done()).isCompleted();
    }
}
