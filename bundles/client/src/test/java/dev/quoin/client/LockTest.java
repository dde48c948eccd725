package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.client.lock.Claim;
import dev.quoin.client.lock.Hold;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code Client.lock}, whose requests with one lease share a key, with each order of late requests and lost replies. */
final class LockTest extends EtcdFixture {
    private static boolean isPut(Object request) {
        return request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestPut();
    }

    private static boolean isDelete(Object request) {
        return request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestDeleteRange();
    }

    private static boolean isRead(Object request) {
        return request instanceof TxnRequest txn && txn.getCompareCount() == 0;
    }

    private Lease lease;

    @BeforeEach
    void grant() {
        lease = client.lease(LONG).join();
    }

    private void assertHeld(Ownership owner) throws InterruptedException {
        assertThat(direct.mutex("l").tryLock(Duration.ofMillis(300))).isEmpty();
        assertThat(owner.put("fenced", "").join()).isTrue();
        assertThat(owner.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestThatTimedOutLeavesTheNextOnesKeyAlone(boolean sameView) throws Exception {
        Client view = holdingFirst(LockTest::isPut);
        CompletableFuture<Ownership> first = view.lock("l", lease);
        var put = held.take();
        put.send().join();
        first.completeExceptionally(new TimeoutException());
        CompletableFuture<Ownership> again = (sameView ? view : client).lock("l", lease);
        if (!sameView) {
            again.join();
        }
        put.reply();
        assertHeld(again.join());
        again.join().close();
        awaitKeys("l/", 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateDeletionLeavesTheNextRequestsKeyAlone(boolean sameView) throws Exception {
        Client view = holdingFirst(LockTest::isDelete);
        Ownership first = view.lock("l", lease).join();
        CompletableFuture<Boolean> released = first.release();
        var deletion = held.take();
        CompletableFuture<Ownership> again = (sameView ? view : client).lock("l", lease);
        deletion.fail(Status.UNAVAILABLE);
        assertThat(ScriptedMember.failure(released)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(again.join().fencingToken()).isGreaterThan(first.fencingToken());
        deletion.send().join();
        assertThat(first.release().join()).isFalse();
        assertHeld(again.join());
    }

    @Test
    void aPutThatArrivesAfterTheReleaseIsUndone() throws Exception {
        CompletableFuture<Ownership> request = holdingFirst(LockTest::isPut).lock("l", lease);
        var put = held.take();
        put.fail(Status.UNAVAILABLE);
        request.join().close();
        awaitKeys("l/", 0);
        assertThat(((TxnResponse) put.send().join()).getSucceeded()).isTrue();
        awaitKeys("l/", 0);
    }

    @Test
    void aHolderKeepsTheLockWhenItsSecondRequestIsCancelled() throws Exception {
        Ownership owner = client.lock("l", lease).join();
        relay.hang();
        client.lock("l", lease).cancel(false);
        relay.restore();
        assertThat(client.lock("l", lease).join().fencingToken()).isEqualTo(owner.fencingToken());
        assertHeld(owner);
    }

    @Test
    void aFutureThatIsCompletedWithAnotherValueWithdrawsBeforeItsDependentsReturn() throws Exception {
        direct.mutex("l").lock();
        CompletableFuture<Ownership> request = client.lock("l", lease);
        awaitKeys("l/", 2);
        CompletableFuture<Void> blocking = request.thenRun(() -> awaitKeys("l/", 1));
        request.complete(null);
        assertThat(blocking).isCompleted();
    }

    @Test
    void aHolderWhoseLeaseIsClosedIsToldButKeepsItsKeyUntilItReleases() throws Exception {
        Ownership owner = client.lock("l", lease).join();
        owner.onLost(failures::add);
        lease.close();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(direct.mutex("l").tryLock(Duration.ofMillis(300))).isEmpty();
        assertThat(owner.release().join()).isTrue();
    }

    @Test
    void aHolderIsToldWhenARestoreBringsBackItsPredecessor(@TempDir Path directory) throws Exception {
        put("l/first", "");
        CompletableFuture<Ownership> second = client.lock("l", lease);
        awaitKeys("l/", 2);
        String snapshot = directory.resolve("snapshot").toString();
        etcd.print("snapshot", "save", snapshot);
        direct.delete("l/first").join();
        second.join().onLost(failures::add);
        relay.cut();
        etcd.kill();
        etcd.wipe();
        Files.deleteIfExists(etcd.data());
        etcd.print("snapshot", "restore", snapshot, "--data-dir=" + etcd.data());
        etcd.start();
        relay.restore();
        assertThat(failures.take().getDescription()).contains("has returned");
    }

    @Test
    void aHolderIsToldWhenItsKeyIsInAnotherCluster(@TempDir Path directory) throws Exception {
        client.lock("l", lease).join().onLost(failures::add);
        String snapshot = directory.resolve("snapshot").toString();
        etcd.print("snapshot", "save", snapshot);
        relay.cut();
        etcd.kill();
        etcd.wipe();
        Files.deleteIfExists(etcd.data());
        etcd.print("snapshot", "restore", snapshot, "--data-dir=" + etcd.data(), "--initial-cluster-token=other");
        etcd.start();
        relay.restore();
        assertThat(failures.take().getDescription()).contains("ID has changed");
    }

    @Test
    void aRequestWithAClosedLeaseFails() {
        lease.close();
        assertThat(ScriptedMember.failure(client.lock("l", lease))).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void aPutThatArrivesAfterTheWithdrawalIsUndone() throws Exception {
        AtomicBoolean holding = new AtomicBoolean(true);
        var request = client.intercept(
                        new CallRelay(call -> holding.get() && call.message() instanceof TxnRequest && held.add(call)))
                .lock("l", lease);
        var put = held.take();
        request.cancel(false);
        put.fail(Status.UNAVAILABLE);
        var read = held.take();
        read.send().join();
        holding.set(false);
        read.reply();
        assertThat(((TxnResponse) put.send().join()).getSucceeded()).isTrue();
        awaitKeys("l/", 0);
    }

    @Test
    void aHolderIsToldOfADeletionWhileItsReadHasNoAnswer() throws Exception {
        Ownership owner = holdingFirst(LockTest::isRead).lock("l", lease).join();
        owner.onLost(failures::add);
        var read = held.take();
        direct.delete(owner.key().toStringUtf8()).join();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        read.pass();
    }

    @Test
    void aHolderFindsADeletionFromBeforeItsWatchEvenIfAReadIsRefused() throws Exception {
        AtomicBoolean holding = new AtomicBoolean(true);
        var request = client.intercept(
                        new CallRelay(call -> holding.get() && call.message() instanceof TxnRequest && held.add(call)))
                .lock("l", lease);
        var put = held.take();
        put.send().join();
        direct.delete(stored("l/").get(0).getKey().toStringUtf8()).join();
        put.reply();
        request.join().onLost(failures::add);
        var read = held.take();
        holding.set(false);
        read.fail(Status.PERMISSION_DENIED);
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void aHolderWhoseWatchesFailKeepsLookingAtItsKey() throws Exception {
        Semaphore watches = new Semaphore(0);
        Ownership owner = watchingThrough(() -> {
                    watches.release();
                    throw Status.PERMISSION_DENIED.asRuntimeException();
                })
                .mutex("l", LONG)
                .lock();
        owner.onLost(failures::add);
        watches.acquire(2);
        direct.delete(owner.key().toStringUtf8()).join();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void aWaiterWithASilentWatchReadsOnAfterAFailureAndFindsItsTurn() throws Exception {
        put("l/first", "");
        relay.hang();
        direct.store.connection.settings.checkInterval = Duration.ofMillis(20);
        AtomicBoolean first = new AtomicBoolean(true);
        var target = watchingThrough(client::channel)
                .intercept(new CallRelay(
                        call -> call.message() instanceof RangeRequest && first.getAndSet(false) && held.add(call)))
                .target("l", LONG, ByteString.EMPTY);
        CountDownLatch queued = new CountDownLatch(1);
        CountDownLatch answered = new CountDownLatch(1);
        CompletableFuture<Hold> outcome = new CompletableFuture<>();
        Claim claim = new Claim() {
            @Override
            public void queued() {
                queued.countDown();
            }

            @Override
            public void memberAnswered() {
                answered.countDown();
            }

            @Override
            public void granted(Hold hold) {
                outcome.complete(hold);
            }

            @Override
            public void failed(Status reason) {
                outcome.completeExceptionally(reason.asRuntimeException());
            }
        };
        var own = target.leases().grant(LONG).join();
        var unused = target.contenders().enqueue(target.store(), target.keys(), own, target.value(), claim);
        queued.await();
        held.take().fail(Status.UNAVAILABLE);
        answered.await();
        direct.delete("l/first").join();
        assertThat(outcome.join().isHeld()).isTrue();
        relay.restore();
    }

    /** Returns a view of the direct client whose watches take another channel. */
    private Client watchingThrough(Supplier<Channel> channel) {
        return direct.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return (method.equals(WatchGrpc.getWatchMethod()) ? channel.get() : next).newCall(method, options);
            }
        });
    }
}
