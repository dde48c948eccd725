package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.StallRelay;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that answers but applies nothing, behind a balancer. Pings and deadlines are out of reach. */
final class StalledMemberTest extends EtcdFixture {
    private static final Duration TICK = Duration.ofMillis(20);

    private final AtomicInteger connections = new AtomicInteger();
    private StallRelay member;
    private TcpRelay balancer;
    private volatile int chosen;

    @BeforeEach
    void balance() throws IOException {
        member = new StallRelay(etcd.clientPort());
        chosen = member.port();
        balancer = new TcpRelay(() -> {
            int port = chosen;
            connections.incrementAndGet();
            return port;
        });
        ClientBuilder builder =
                builder().endpoints(balancer.url()).requestTimeout(LONG).keepAlive(LONG, LONG, false);
        builder.settings.monitorTick = TICK;
        builder.settings.checkInterval = LONG;
        client.close();
        client = builder.build();
    }

    @AfterEach
    void stopBalancing() throws IOException {
        member.restore();
        client.close();
        balancer.close();
        member.close();
    }

    private void stallAndTakeOut() {
        member.stall();
        chosen = etcd.clientPort();
    }

    private PrefixCache followingCache() {
        PrefixCache cache = client.cache("c/").onFailure(failures::add).start();
        Await.until("the watch", cache::isFollowing);
        return cache;
    }

    @Test
    void aWatchLeavesItAfterTheCallsHaveMovedOn() {
        PrefixCache cache = followingCache();
        client.setEndpoints(List.of(balancer.url(), relay.url()));
        client.switchEndpoint();
        member.stall();
        put("c/a", "");
        Await.until("the change", () -> cache.size() == 1);
    }

    @Test
    void aWatchLeavesItAfterItsEndpointWasRemoved() {
        PrefixCache cache = followingCache();
        client.setEndpoints(List.of(relay.url()));
        member.stall();
        put("c/a", "");
        Await.until("the change", () -> cache.size() == 1);
    }

    @Test
    void aWatchLeavesItWithOneAddressEvenIfTheBalancerChoosesItAgain() {
        PrefixCache cache = followingCache();
        int before = connections.get();
        member.stall();
        put("c/a", "");
        Await.until("two more connections", () -> connections.get() >= before + 2);
        chosen = etcd.clientPort();
        Await.until("the change", () -> cache.size() == 1);
    }

    @Test
    void aWriteStaysOnTheOldConnectionAndIsAppliedOnce() {
        client.get("connect").join();
        try (Client sharing = client.forEndpoint(balancer.url())) {
            stallAndTakeOut();
            CompletableFuture<PutResponse> write = client.put("once", "");
            client.get("moves").join();
            assertThat(write).isNotDone();
            member.restore();
            write.join();
            assertThat(sharing.get("once").join().orElseThrow().getVersion()).isOne();
        }
    }

    @Test
    void aLockWhoseKeyWasWrittenThroughItIsTakenElsewhere() {
        Lease lease = client.lease(LONG).join();
        stallAndTakeOut();
        assertThat(client.lock("m", lease).join().isHeld()).isTrue();
    }

    @Test
    void callsThatEndBeforeTheyAreOverdueAlsoCauseANewConnection() {
        client.get("connect").join();
        stallAndTakeOut();
        RangeRequest read = RangeRequest.newBuilder().setKey(Keys.of("k")).build();
        int before = connections.get();
        assertThat(ScriptedMember.failure(client.call(
                        KVGrpc.getRangeMethod(),
                        read,
                        CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MILLISECONDS))))
                .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        Await.until("a new connection", () -> {
            client.call(KVGrpc.getRangeMethod(), read, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MILLISECONDS))
                    .exceptionally(failure -> null)
                    .join();
            return connections.get() > before;
        });
    }

    @Test
    void aFirstConnectionThatIsNeverAnsweredIsReplaced() {
        relay.hang();
        chosen = relay.port();
        CompletableFuture<Optional<KeyValue>> read = client.get("absent");
        Await.until("a connection", () -> connections.get() > 0);
        chosen = etcd.clientPort();
        assertThat(read.join()).isEmpty();
    }

    @Test
    void withoutAQuorumManyCallsCauseFewConnectionsAndNoneIsEnded() throws Exception {
        client.get("connect").join();
        member.stall();
        int before = connections.get();
        long began = System.nanoTime();
        var reads = IntStream.range(0, 200).mapToObj(i -> client.get("absent")).toList();
        Await.until("five tries", () -> connections.get() >= before + 5);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(TICK.multipliedBy(4 + 7 + 13 + 25));
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        member.restore();
        reads.forEach(CompletableFuture::join);
    }

    @Test
    @Tag("long")
    void aDistantClusterKeepsItsWatchesAndGetsFewConnections() throws Exception {
        followingCache();
        balancer.roundTrip(TICK.multipliedBy(8));
        int before = connections.get();
        long began = System.nanoTime();
        for (int i = 0; i < 40; i++) {
            client.get("absent").join();
        }
        assertThat(failures).isEmpty();
        assertThat((long) connections.get() - before)
                .isLessThanOrEqualTo(7 + (System.nanoTime() - began) / (48 * TICK.toNanos()));
    }

    @Test
    void aWaiterThatCannotLeaveItLetsTheNextOnePass() throws Exception {
        client.store.connection.settings.checkInterval = TICK;
        Ownership first = direct.mutex("m", LONG).lock();
        CompletableFuture<Ownership> stuck =
                client.mutex("m", Duration.ofSeconds(1)).lockAsync();
        awaitKeys("m/", 2);
        member.stall();
        first.close();
        direct.mutex("m", LONG).lock().close();
        assertThat(stuck).isNotDone();
        member.restore();
        assertThat(stuck.join().fencingToken()).isGreaterThan(first.fencingToken());
    }
}
