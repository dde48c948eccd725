package dev.quoin.client;

import static dev.quoin.client.ScriptedMember.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LeaseTest {
    private static final long ID = 7;
    private static final Duration TTL = Duration.ofHours(1);

    private final ScriptedMember member = new ScriptedMember();
    private final Client client =
            member.client().failoverTimeout(Duration.ofMinutes(1)).build();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void countsFromTheRequestForTheGrantAndNotFromItsAnswer() throws Exception {
        CompletableFuture<Lease> lease = client.lease(TTL);
        long arrived = delayAnswer();
        grant();
        requireCountedFromBefore(arrived, lease.join());
    }

    @Test
    void countsFromTheRequestForARenewalAndNotFromItsAnswer() throws Exception {
        Lease lease = client.keepAlive(ID, response -> {});
        var renewal = member.next(LeaseGrpc.getLeaseKeepAliveMethod());
        long arrived = delayAnswer();
        renewal.answer(renewed(TTL));
        requireCountedFromBefore(arrived, lease);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "UNAUTHENTICATED"})
    void aRenewalThatFailedIsRepeated(Status.Code code) throws Exception {
        Lease lease = client.keepAlive(ID, response -> {});
        member.next(LeaseGrpc.getLeaseKeepAliveMethod()).end(code.toStatus());
        assertThat(lease.isAlive()).isTrue();
        member.next(LeaseGrpc.getLeaseKeepAliveMethod()).answer(renewed(TTL));
        Await.until("the renewal", () -> lease.remaining().compareTo(TTL.dividedBy(2)) > 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_FOUND", "PERMISSION_DENIED", "INVALID_ARGUMENT"})
    void aLeaseWhoseFirstRenewalIsRefusedIsLostAtOnce(Status.Code code) throws Exception {
        Lease lease = client.keepAlive(ID, response -> {});
        member.next(LeaseGrpc.getLeaseKeepAliveMethod()).end(code.toStatus());
        assertThat(failure(lease.done())).isEqualTo(code);
        assertThat(lease.isAlive()).isFalse();
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void aLostLeaseFailsEarlierAndLaterRequestsForALock() throws Exception {
        Lease lease = client.keepAlive(ID, response -> {});
        CompletableFuture<Ownership> earlier = client.lock("a", lease);
        member.next(LeaseGrpc.getLeaseKeepAliveMethod()).answer(renewed(Duration.ZERO));
        assertThat(failure(earlier)).isEqualTo(Status.Code.ABORTED);
        assertThat(failure(client.lock("b", lease))).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void aLeaseEndsAsSoonAsItsRevocationIsSent() throws Exception {
        Lease lease = granted();
        CompletableFuture<Ownership> lock = client.lock("a", lease);
        assertThat(lease.revoke()).isNotDone();
        assertThat(lease.isAlive()).isFalse();
        assertThat(failure(lock)).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void aLeaseEndsWithItsClient() throws Exception {
        Lease lease = granted();
        client.close();
        assertThat(lease.done()).isCompleted();
    }

    @Test
    void aLeaseWhoseCallerHasGivenUpIsRevokedThroughAnOutage() throws Exception {
        BlockingQueue<Runnable> busy = new LinkedBlockingQueue<>();
        try (Client slow = member.client()
                .failoverTimeout(Duration.ZERO)
                .executor(busy::add)
                .build()) {
            CompletableFuture<Lease> lease = slow.lease(TTL);
            grant();
            Runnable delivery = busy.take();
            lease.completeExceptionally(new TimeoutException());
            delivery.run();
            member.next(LeaseGrpc.getLeaseRevokeMethod()).end(Status.UNAVAILABLE);
            assertThat(member.next(LeaseGrpc.getLeaseRevokeMethod()).request.getID())
                    .isEqualTo(ID);
        }
    }

    private Lease granted() throws InterruptedException {
        CompletableFuture<Lease> lease = client.lease(TTL);
        grant();
        return lease.join();
    }

    private void grant() throws InterruptedException {
        member.next(LeaseGrpc.getLeaseGrantMethod())
                .answer(LeaseGrantResponse.newBuilder()
                        .setID(ID)
                        .setTTL(TTL.toSeconds())
                        .build());
    }

    private static LeaseKeepAliveResponse renewed(Duration ttl) {
        return LeaseKeepAliveResponse.newBuilder()
                .setID(ID)
                .setTTL(ttl.toSeconds())
                .build();
    }

    /** Lets the clock advance measurably, and returns the time before that. */
    private static long delayAnswer() {
        long arrived = System.nanoTime();
        Await.until("a later time", () -> System.nanoTime() - arrived > TimeUnit.MILLISECONDS.toNanos(10));
        return arrived;
    }

    /** The server may start counting as soon as the request arrives. */
    private static void requireCountedFromBefore(long arrived, Lease lease) {
        Duration onServer = TTL.minusNanos(System.nanoTime() - arrived);
        assertThat(lease.remaining()).isBetween(TTL.dividedBy(2), onServer);
    }
}
