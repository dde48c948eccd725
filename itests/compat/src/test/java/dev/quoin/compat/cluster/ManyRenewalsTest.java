package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Lease;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * One client keeps thousands of leases of 10 s alive, with members 60 ms apart, by each way that a renewal can take. A way that takes a
 * round trip for each renewal would keep fewer than 200.
 */
@Tag("long")
class ManyRenewalsTest {

    /** More than a follower forwards in one request. */
    private static final int LEASES = 2_500;

    private static final int GRANTS_AT_ONCE = 500;
    private static final Duration TTL = Duration.ofSeconds(10);

    /** Longer than the time to live with a new leader's extension. */
    private static final long HOLD_MILLIS = 14_000;

    /** When each lease is due for renewal, in {@link System#nanoTime}. */
    private final Map<Long, Long> due = new ConcurrentHashMap<>();

    private final DelayRelays relays = new DelayRelays(Duration.ofMillis(60));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void stop() {
        timer.shutdownNow();
        relays.close();
    }

    @Test
    void noLeaseExpiresAtAnyMemberThroughChangesOfLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN), this::configure)
                        .start();
                Server proxy = CommandLines.grpcProxy(
                        Kind.QUOIN,
                        directory.resolve("proxy"),
                        cluster.member(0).endpoint());
                Client client = connect(cluster.member(0))) {
            Server first = cluster.member(0);
            Server second = cluster.member(1);
            proxy.awaitAnswer("/health", "true");
            cluster.moveLeaderTo(first);
            try (OneStream stream = new OneStream(first)) {
                grant(client, LEASES);
                hold(client, "at the leader");
                cluster.moveLeaderTo(second);
                hold(client, "at a follower");
                second.pause();
                hold(client, "after the leader has hung");
                second.resume();
                assertThat(stream.ended).isNotDone();
            }
            try (OneStream stream = new OneStream(proxy)) {
                cluster.moveLeaderTo(second);
                hold(client, "through the gRPC proxy");
                assertThat(stream.ended).isNotDone();
            }
            String body = due.keySet().stream().map(id -> "{\"ID\":" + id + "}").collect(Collectors.joining());
            for (Server member : List.of(first, second)) {
                assertThat(member.post("/v3/lease/keepalive", body)
                                .lines()
                                .filter(line -> line.contains("\"TTL\":\"10\""))
                                .count())
                        .as("leases renewed through the JSON gateway")
                        .isEqualTo(LEASES);
            }
            List<Lease> leases = due.keySet().stream()
                    .map(id -> client.keepAlive(id, response -> {}))
                    .toList();
            hold(client, "with the Java client");
            second.kill();
            hold(client, "with the Java client, after the leader was killed");
            assertThat(leases.stream().filter(Lease::isAlive).count()).isEqualTo(LEASES);
        }
    }

    @Test
    void renewalsThatWaitInTheSocketOfAStalledMemberKeepTheirLeases() throws Exception {
        try (Server member = Server.start(Kind.QUOIN, directory.resolve("member"));
                Client client = connect(member);
                OneStream stream = new OneStream(member)) {
            grant(client, LEASES);
            member.pause();
            Await.millis(HOLD_MILLIS);
            member.resume();
            assertThat(stream.ended).isNotDone();
            hold(client, "after a stall that was longer than the time to live");
        }
    }

    /** An etcd leader takes one HTTP request for each renewal, so the processors limit the number of leases here. */
    @Test
    void aFollowerKeepsAThousandLeasesAliveAtAnEtcdLeader() throws Exception {
        try (Cluster cluster = Cluster.of(directory, List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD), this::configure)
                        .start();
                Client client = connect(cluster.member(0));
                OneStream stream = new OneStream(cluster.member(0))) {
            cluster.moveLeaderTo(cluster.member(1));
            grant(client, 1_000);
            hold(client, "under an etcd leader");
            cluster.moveLeaderTo(cluster.member(2));
            hold(client, "under the next etcd leader");
            assertThat(stream.ended).isNotDone();
        }
    }

    /** The second member is a process, because it hangs and is killed. */
    private void configure(Server member) {
        relays.add(member);
        if (!member.name().equals("m2")) {
            member.alwaysEmbedded();
        }
    }

    private static Client connect(Server server) {
        return Client.builder().endpoints(List.of(server.endpoint())).build();
    }

    private void grant(Client client, int count) {
        for (long from = 1; from <= count; from += GRANTS_AT_ONCE) {
            LongStream.range(from, from + GRANTS_AT_ONCE)
                    .mapToObj(id -> client.call(
                            LeaseGrpc.getLeaseGrantMethod(),
                            LeaseGrantRequest.newBuilder()
                                    .setID(id)
                                    .setTTL(TTL.toSeconds())
                                    .build()))
                    .toList()
                    .forEach(granted -> due.put(granted.join().getID(), System.nanoTime()));
        }
    }

    private void hold(Client client, String where) throws IOException {
        Await.millis(HOLD_MILLIS);
        assertThat(client.call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
                        .join()
                        .getLeasesCount())
                .as("leases left %s", where)
                .isEqualTo(due.size());
    }

    /** Renews as etcd's Go client does: twice a second it sends all leases that are due, including those that are unanswered. */
    private final class OneStream implements StreamObserver<LeaseKeepAliveResponse>, AutoCloseable {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final Client client;
        private final Future<?> sending;

        OneStream(Server server) {
            // Without a hand-over between threads for each response, which would make the test's client the bottleneck.
            client = Client.builder()
                    .endpoints(List.of(server.endpoint()))
                    .executor(Runnable::run)
                    // Like Go's by default, this client stays with a member that has stalled.
                    .keepAlive(Duration.ZERO, TTL, false)
                    .build();
            var requests = (CallStreamObserver<LeaseKeepAliveRequest>)
                    LeaseGrpc.newStub(client.channel()).leaseKeepAlive(this);
            sending = timer.scheduleWithFixedDelay(() -> send(requests), 0, 500, TimeUnit.MILLISECONDS);
        }

        private void send(CallStreamObserver<LeaseKeepAliveRequest> requests) {
            // Go's client blocks while the flow-control window is closed.
            if (!requests.isReady()) {
                return;
            }
            long now = System.nanoTime();
            due.forEach((id, time) -> {
                if (now - time >= 0) {
                    requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
                }
            });
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            due.put(response.getID(), System.nanoTime() + TTL.toNanos() / 3);
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            ended.complete(null);
        }

        @Override
        public void close() {
            sending.cancel(false);
            client.close();
        }
    }
}
