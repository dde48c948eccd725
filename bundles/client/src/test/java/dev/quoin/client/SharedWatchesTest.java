package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches on a single stream, none of which may harm another. */
final class SharedWatchesTest extends EtcdFixture {
    private final BlockingQueue<Long> versions = new LinkedBlockingQueue<>();

    @Override
    ClientBuilder builder() {
        ClientBuilder builder = super.builder().maxMessageBytes(1 << 20, 100_000);
        builder.settings.watchStreams = 1;
        builder.settings.backlogBytes = 1000;
        return builder;
    }

    private static Watch watch(Client through, String key, Consumer<Long> listener) {
        Watch watch =
                through.watch(Keys.watchOfPrefix(Keys.of(key)).setWatchId(7).build(), response -> {
                    assertThat(response.getWatchId()).isEqualTo(7);
                    response.getEventsList()
                            .forEach(event -> listener.accept(event.getKv().getVersion()));
                });
        watch.created().join();
        return watch;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowListenerHoldsUpNoOtherAndThenContinuesOrEnds(boolean compacted) throws Exception {
        CompletableFuture<Void> returns = new CompletableFuture<>();
        List<Long> late = new CopyOnWriteArrayList<>();
        Watch slow = watch(client, "k", version -> {
            returns.join();
            late.add(version);
        });
        watch(client, "k", versions::add);
        for (long version = 1; version <= 30; version++) {
            put("k", "");
            assertThat(versions.take()).isEqualTo(version);
        }
        if (compacted) {
            compact();
        }
        returns.complete(null);
        Await.until("the slow listener", () -> late.size() >= 30 || slow.done().isDone());
        assertThat(slow.done().isCompletedExceptionally()).isEqualTo(compacted);
        assertThat(late)
                .isNotEmpty()
                .isEqualTo(LongStream.rangeClosed(1, late.size()).boxed().toList());
    }

    @Test
    void aResponseThatIsTooLargeEndsOnlyItsOwnWatch() throws Exception {
        Watch large = watch(client, "large", versions::add);
        for (int i = 0; i < 4; i++) {
            watch(client.namespace("n/"), "k", versions::add);
        }
        put("other", "");
        compact();
        put("large", "x".repeat(200_000));
        put("n/k", "");
        assertThat(ScriptedMember.failure(large.done())).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        Await.until("the other watches", () -> versions.size() == 4);
    }

    @Test
    void aWatchEndsWhenTheStoreReturnsAtALowerRevision() throws Exception {
        put("k", "");
        Watch watch = watch(client, "k", versions::add);
        wipe();
        relay.restore();
        assertThat(ScriptedMember.failure(watch.done())).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    @DisabledIfSystemProperty(
            named = "through",
            matches = "ETCD_PROXY",
            disabledReason = "etcd's proxy creates all watchers on one stream, with the token of the first")
    void watchesOutliveTheTokenOfTheirStream() throws Exception {
        etcd.print("user", "add", "root:pw");
        etcd.print("user", "grant-role", "root", "root");
        etcd.print("auth", "enable");
        var dropTokens = AuthUserChangePasswordRequest.newBuilder()
                .setName("root")
                .setPassword("pw")
                .build();
        try (Client root = builder().credentials("root", "pw").build()) {
            watch(root, "k", versions::add);
            root.call(AuthGrpc.getUserChangePasswordMethod(), dropTokens).join();
            root.get("k").join();
            watch(root, "k", versions::add);
            root.call(AuthGrpc.getUserChangePasswordMethod(), dropTokens).join();
            relay.cut();
            relay.restore();
            etcd.print("--user=root:pw", "put", namespace + "k", "v");
            assertThat(List.of(versions.take(), versions.take())).containsOnly(1L);
        } finally {
            etcd.print("--user=root:pw", "auth", "disable");
        }
    }

    @Test
    void listenersThatFillTheirPoolDelayNoFutureAndNoLoss() throws Exception {
        ClientBuilder builder = builder();
        builder.settings.poolThreads = 2;
        CompletableFuture<Status> lost = new CompletableFuture<>();
        try (Client small = builder.build()) {
            Ownership owner = small.mutex("m").lock();
            owner.onLost(lost::complete);
            for (int i = 0; i < 5; i++) {
                watch(small, "k", version -> {
                    small.delete(owner.key().toStringUtf8()).join();
                    lost.join();
                    versions.add(version);
                });
            }
            put("k", "");
            Await.until("all listeners", () -> versions.size() == 5);
        }
    }

    @Test
    void anInterceptorSeesTheThreadThatStartsAWatchOrRevokesALease() throws Exception {
        List<String> onThisThread = new ArrayList<>();
        Thread caller = Thread.currentThread();
        Client view = client.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if (Thread.currentThread().equals(caller)) {
                    onThisThread.add(method.getBareMethodName());
                }
                return next.newCall(method, options);
            }
        });
        watch(view, "other", versions::add);
        watch(view, "k", versions::add);
        view.lease(LONG).join().revoke().join();
        put("k", "");
        assertThat(versions.take()).isOne();
        assertThat(onThisThread).containsExactly("Watch", "Watch", "LeaseGrant", "LeaseRevoke");
    }
}
