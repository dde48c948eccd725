package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class LeadershipTest extends EtcdFixture {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    private Leadership.Builder candidate(Client through, String name) {
        return through.leadership("e")
                .value(name)
                .onGained(owner -> calls.add(name + " gained"))
                .onLost(() -> calls.add(name + " lost"))
                .onFailure(failures::add);
    }

    private void expect(String... next) throws InterruptedException {
        for (String call : next) {
            assertThat(calls.take()).isEqualTo(call);
        }
    }

    @Test
    void campaignsAgainAfterADeletionARevocationAndARestore() throws Exception {
        Leadership leadership = candidate(client, "a").ttl(LONG).start();
        expect("a gained");
        direct.delete(leadership.ownership().orElseThrow().key().toStringUtf8()).join();
        expect("a lost", "a gained");
        revoke(leadership.ownership().orElseThrow().lease().id());
        expect("a lost", "a gained");
        wipe();
        relay.restore();
        expect("a lost", "a gained");
        client.close();
        assertThat(calls).containsExactly("a lost");
        awaitKeys("e/", 0);
    }

    @Test
    void stepsDownBeforeItsLeaseEndsAndLeadsAgainLater() throws Exception {
        Leadership first = candidate(client, "a").ttl(Duration.ofSeconds(3)).start();
        expect("a gained");
        Leadership second = candidate(direct, "b").start();
        relay.cut();
        expect("a lost", "b gained");
        assertThat(failures.take().getDescription()).contains("the leader's lease");
        assertThat(first.isLeader()).isFalse();
        relay.restore();
        awaitKeys("e/", 2);
        second.resign();
        expect("b lost", "a gained");
    }

    @Test
    void aTaskThatThrowsGivesUpAndOneThatBlocksIsInterrupted() throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        Leadership leadership = candidate(client, "a")
                .onGained(owner -> {
                    if (first.getAndSet(false)) {
                        throw new StackOverflowError();
                    }
                    calls.add("working");
                    new CountDownLatch(1).await();
                })
                .start();
        expect("a lost", "working");
        assertThat(failures.take().getCause()).isInstanceOf(StackOverflowError.class);
        leadership.closeAsync().join();
        expect("a lost");
        awaitKeys("e/", 0);
    }

    @Test
    void aTaskThatIgnoresItsInterruptIsToldAndItsLeaseExpires() throws Exception {
        CompletableFuture<Void> returns = new CompletableFuture<>();
        Leadership stubborn = candidate(client, "a")
                .ttl(SHORT_TTL)
                .onGained(owner -> {
                    calls.add("working");
                    returns.join();
                })
                .start();
        expect("working");
        candidate(direct, "b").start();
        long resigned = System.nanoTime();
        stubborn.resign();
        expect("a lost");
        assertThat(Duration.ofNanos(System.nanoTime() - resigned)).isGreaterThanOrEqualTo(SHORT_TTL.dividedBy(8));
        expect("b gained");
        assertThat(failures.take().getDescription()).contains("still running");
        returns.complete(null);
        expect("a lost");
        awaitKeys("e/", 2);
    }

    @Test
    void anObserverReportsThatThereIsNoLeaderAlsoAfterARestore() throws Exception {
        CompletableFuture<Void> observing = client.election("e")
                .observeLeader(leader -> calls.add(
                        leader.map(entry -> entry.getValue().toStringUtf8()).orElse("none")));
        expect("none");
        Lease lease = direct.lease(LONG).join();
        direct.election("e").campaign(lease, Keys.of("a")).join().close();
        direct.election("e").campaign(lease, Keys.of("b")).join();
        direct.election("e").campaign(lease, Keys.of("c")).join();
        expect("a", "none", "b", "c");
        wipe();
        relay.restore();
        expect("none");
        client.close();
        assertThat(observing).isCompleted();
    }

    @Test
    void aLeaderThatReleasesKeepsItsKeyAndLeaseUntilItHasStopped() throws Exception {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Leadership leadership =
                candidate(client, "a").ttl(LONG).onLost(stopped::join).start();
        expect("a gained");
        Ownership owner = leadership.ownership().orElseThrow();
        owner.close();
        assertThat(leadership.isLeader()).isFalse();
        assertThat(direct.mutex("e").tryLock()).isEmpty();
        assertThat(owner.lease().isAlive()).isTrue();
        stopped.complete(null);
        expect("a gained");
    }

    @Test
    void leadsOnlyWhileMoreThanAQuarterOfItsTtlIsLeft() throws Exception {
        Duration ttl = Duration.ofHours(100);
        Leadership late =
                candidate(withLeasesOf(Duration.ofHours(24)), "late").ttl(ttl).start();
        Await.until("the outcome", () -> !failures.isEmpty() || !calls.isEmpty());
        assertThat(calls).isEmpty();
        assertThat(failures.take().getDescription()).contains("the leader's lease");
        late.close();
        candidate(withLeasesOf(Duration.ofHours(26)), "early").ttl(ttl).start();
        expect("early gained");
    }

    @Test
    void aCloseWaitsForOnLostAndEndsWithoutAnAnswerOfTheCluster() throws Exception {
        Client view = holdingFirst(request ->
                request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestDeleteRange());
        Thread closer = Thread.currentThread();
        Leadership leadership = candidate(view, "a")
                .ttl(LONG)
                .onLost(() -> {
                    Await.until("the wait of close", () -> closer.getState() == Thread.State.TIMED_WAITING);
                    calls.add("a lost");
                })
                .start();
        expect("a gained");
        leadership.close();
        assertThat(calls.poll()).isEqualTo("a lost");
        leadership.closeAsync().join();
        held.take().pass();
        awaitKeys("e/", 0);
    }

    @Test
    void aCandidateThatIsClosedBeforeItLeadsKeepsNobodyOut() throws Exception {
        Leadership closed = candidate(holdingFirst(LeaseGrantRequest.class::isInstance), "a")
                .start();
        var grant = held.take();
        closed.closeAsync().join();
        grant.pass();
        candidate(client, "b").start();
        expect("b gained");
    }

    @Test
    void reportsARefusalAndCampaignsAgain() throws Exception {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        candidate(holdingFirst(LeaseGrantRequest.class::isInstance), "a")
                .ttl(LONG)
                .onCampaign(lease::complete)
                .start();
        held.take().fail(Status.PERMISSION_DENIED);
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        expect("a gained");
        assertThat(lease.join().id()).isEqualTo(stored("e/").get(0).getLease());
    }

    @Test
    void reportsEachLossAndEachExceptionOfOnLost() throws Exception {
        Leadership leadership = candidate(client, "a")
                .ttl(LONG)
                .onLost(() -> {
                    throw new StackOverflowError();
                })
                .start();
        for (int i = 0; i < 2; i++) {
            expect("a gained");
            direct.delete(leadership.ownership().orElseThrow().key().toStringUtf8())
                    .join();
            assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            assertThat(failures.take().getCause()).isInstanceOf(StackOverflowError.class);
        }
    }

    @Test
    void reportsAnOutageDuringItsCampaign() throws Exception {
        candidate(holdingFirst(TxnRequest.class::isInstance), "a").ttl(LONG).start();
        held.take().fail(Status.UNAVAILABLE);
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        expect("a gained");
    }

    /** Returns a view whose new leases have only this time left, whatever TTL was asked for. */
    private Client withLeasesOf(Duration left) {
        return client.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    @SuppressWarnings("unchecked") // The request keeps its class.
                    public void sendMessage(Q request) {
                        super.sendMessage(
                                request instanceof LeaseGrantRequest grant
                                        ? (Q) grant.toBuilder()
                                                .setTTL(left.toSeconds())
                                                .build()
                                        : request);
                    }
                };
            }
        });
    }
}
