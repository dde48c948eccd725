package dev.quoin.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("ci")
final class ClientTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    private static Server etcd;
    private static Client direct;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(directory, "--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4");
        direct = builder(etcd.endpoint()).build();
    }

    @AfterAll
    static void stop() throws IOException {
        direct.close();
        etcd.close();
    }

    private static ClientBuilder builder(String... endpoints) {
        return Client.builder().endpoints(endpoints).failoverTimeout(Duration.ofSeconds(60));
    }

    private static Consumer<WatchResponse> valuesTo(BlockingQueue<String> values) {
        return response -> response.getEventsList()
                .forEach(e -> values.add(e.getKv().getValue().toStringUtf8()));
    }

    private static void assertFails(CompletableFuture<?> future, Status.Code code) {
        assertThatThrownBy(future::join)
                .satisfies(e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(code));
    }

    @Test
    void skipsADeadEndpointAlsoForBlockingStubs() {
        try (Client client =
                builder("127.0.0.1:" + Ports.free(), etcd.endpoint()).build()) {
            KVGrpc.newBlockingStub(client.channel())
                    .put(PutRequest.newBuilder()
                            .setKey(Keys.of("a"))
                            .setValue(Keys.of("1"))
                            .build());
            assertThat(client.get("a").join().orElseThrow().getValue()).isEqualTo(Keys.of("1"));
            assertThat(client.delete("a").join().getDeleted()).isOne();
            assertFails(client.put("", "v"), Status.Code.INVALID_ARGUMENT);
        }
    }

    @Test
    void movesToNewEndpointsAndLimitsTheRequestSize() {
        try (Client client =
                builder("127.0.0.1:" + Ports.free()).maxMessageBytes(100, 1000).build()) {
            CompletableFuture<PutResponse> waiting = client.put("moved", "1");
            client.setEndpoints(List.of(etcd.endpoint()));
            assertThat(waiting.join().getHeader().getRevision()).isPositive();
            assertFails(client.put("moved", "x".repeat(100)), Status.Code.RESOURCE_EXHAUSTED);
        }
    }

    @Test
    void saysWhyNoEndpointIsReachable() {
        try (Client client = builder("127.0.0.1:" + Ports.free())
                .failoverTimeout(Duration.ofMillis(200))
                .build()) {
            assertThatThrownBy(client.put("a", "1")::join).hasStackTraceContaining("Connection refused");
        }
    }

    @Test
    void watchResumesWithoutLossOrRepetition() throws Exception {
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        try (TcpRelay relay = new TcpRelay(etcd.clientPort());
                Client client = builder(relay.url()).build()) {
            client.watch(Keys.watchOfPrefix(Keys.of("w/")).build(), valuesTo(values))
                    .created()
                    .join();
            for (int round = 0; round < 3; round++) {
                relay.cut();
                direct.put("w/k", "missed" + round).join();
                relay.restore();
                assertThat(values.take()).isEqualTo("missed" + round);
                direct.put("w/k", "live" + round).join();
                assertThat(values.take()).isEqualTo("live" + round);
            }
        }
    }

    @Test
    void watchOfACompactedRevisionFails() {
        direct.put("c", "1").join();
        long revision = direct.put("c", "2").join().getHeader().getRevision();
        direct.call(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder().setRevision(revision).build())
                .join();
        Watch watch = direct.watch(
                Keys.watchOfPrefix(Keys.of("c")).setStartRevision(1).build(), response -> {});
        assertFails(watch.done(), Status.Code.OUT_OF_RANGE);
    }

    @Test
    void leaseIsRenewedAndLostWhenCutOff() throws Exception {
        try (TcpRelay relay = new TcpRelay(etcd.clientPort());
                Client client = builder(relay.url()).build()) {
            long id = direct.call(
                            LeaseGrpc.getLeaseGrantMethod(),
                            LeaseGrantRequest.newBuilder().setTTL(4).build())
                    .join()
                    .getID();
            Semaphore renewals = new Semaphore(0);
            Lease lease = client.keepAlive(id, response -> renewals.release());
            renewals.acquire(2);
            assertThat(lease.isAlive()).isTrue();
            relay.cut();
            assertFails(lease.done(), Status.Code.DEADLINE_EXCEEDED);
        }
        assertFails(direct.keepAlive(12345, response -> {}).done(), Status.Code.NOT_FOUND);
    }

    @Test
    void lockPassesInOrderAndFencesTheFormerOwner() {
        Ownership first = direct.lock("l", direct.lease(TTL).join()).join();
        CompletableFuture<Ownership> withdrawn =
                direct.lock("l", direct.lease(TTL).join());
        awaitKeys("l/", 2);
        CompletableFuture<Ownership> second = direct.lock("l", direct.lease(TTL).join());
        awaitKeys("l/", 3);
        withdrawn.cancel(false);
        awaitKeys("l/", 2);
        assertThat(second).isNotDone();
        first.lease().revoke().join();
        assertThat(second.join().fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(direct.txn(TxnRequest.newBuilder().addCompare(first.fence()).build())
                        .join()
                        .getSucceeded())
                .isFalse();
        assertThat(second.join().release().join()).isTrue();
    }

    @Test
    void lockWaitsForEtcdctl() throws Exception {
        Process holder = new ProcessBuilder(
                        SystemEtcd.CLIENT.toString(), "--endpoints=" + etcd.endpoint(), "lock", "shared")
                .start();
        try {
            String key = holder.inputReader(UTF_8).readLine();
            CompletableFuture<Ownership> ours =
                    direct.lock("shared", direct.lease(TTL).join());
            awaitKeys("shared/", 2);
            assertThat(ours).isNotDone();
            direct.delete(key).join();
            assertThat(ours.join().key().toStringUtf8()).startsWith("shared/");
        } finally {
            holder.destroyForcibly();
        }
    }

    private static void awaitKeys(String prefix, long count) {
        RangeRequest range = Keys.rangeOfPrefix(Keys.of(prefix)).build();
        await().forever().until(() -> direct.range(range).join().getCount() == count);
    }

    @Test
    void observerSeesEachLeaderAndProclamation() throws Exception {
        Election election = direct.election("e");
        Ownership first =
                election.campaign(direct.lease(TTL).join(), Keys.of("one")).join();
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        CompletableFuture<Void> observing =
                election.observe(leader -> seen.add(leader.getValue().toStringUtf8()));
        assertThat(seen.take()).isEqualTo("one");
        CompletableFuture<Ownership> second =
                election.campaign(direct.lease(TTL).join(), Keys.of("two"));
        assertThat(first.proclaim(Keys.of("still one")).join()).isTrue();
        first.release().join();
        assertThat(List.of(seen.take(), seen.take())).containsExactly("still one", "two");
        assertThat(election.leader().join().orElseThrow().getKey())
                .isEqualTo(second.join().key());
        assertThat(first.proclaim(Keys.of("late")).join()).isFalse();
        observing.cancel(false);
    }

    @Test
    void authenticatesAgainWhenTheTokenIsRejected() throws Exception {
        try (Client root = builder(etcd.endpoint()).credentials("root", "pw").build();
                Client wrong =
                        builder(etcd.endpoint()).credentials("root", "other").build()) {
            root.call(
                            AuthGrpc.getUserAddMethod(),
                            AuthUserAddRequest.newBuilder()
                                    .setName("root")
                                    .setPassword("pw")
                                    .setOptions(dev.quoin.rpc.authpb.UserAddOptions.getDefaultInstance())
                                    .build())
                    .join();
            root.call(
                            AuthGrpc.getUserGrantRoleMethod(),
                            AuthUserGrantRoleRequest.newBuilder()
                                    .setUser("root")
                                    .setRole("root")
                                    .build())
                    .join();
            root.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance())
                    .join();
            try {
                root.put("secret", "1").join();
                assertFails(wrong.get("secret"), Status.Code.INVALID_ARGUMENT);
                // A password change invalidates the user's tokens.
                root.call(
                                AuthGrpc.getUserChangePasswordMethod(),
                                AuthUserChangePasswordRequest.newBuilder()
                                        .setName("root")
                                        .setPassword("pw")
                                        .build())
                        .join();
                assertThat(root.get("secret").join()).isPresent();
            } finally {
                root.call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance())
                        .join();
            }
        }
    }
}
